package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.membership.Membership;
import io.membership.MembershipState;
import io.membership.Ownership;
import io.membership.net.Platform;
import io.membership.node.ListenerCalls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.ClassUtils;

/**
 * Calls that come before this instance has known an owner of their work. They wait for
 * one, within a time after the start; a method whose call is skipped all the same is
 * named once. Thread-safe.
 */
final class EarlyCalls {

	private static final Logger logger = LoggerFactory.getLogger(EarlyCalls.class);

	private static final long POLL_MILLIS = 20;

	private static final int MOST_POSTPONED = 1000;

	private final String name;

	private final Duration timeout;

	private final Platform platform;

	private final ListenerCalls thread;

	private final Semaphore room = new Semaphore(MOST_POSTPONED);

	private final Set<Method> named = ConcurrentHashMap.newKeySet();

	private volatile @Nullable Membership node;

	private volatile long sinceNanos;

	private volatile boolean stopped;

	private volatile boolean settled;

	EarlyCalls(String name, Duration timeout, Platform platform) {
		this.name = name;
		this.timeout = timeout;
		this.platform = platform;
		this.thread = ListenerCalls.start("membership-calls-" + name, platform::createEventThread);
	}

	/** Watches a node that takes part in the work. */
	void watch(Membership participant) {
		this.sinceNanos = this.platform.nanoTime();
		this.node = participant;
	}

	void start() {
		this.sinceNanos = this.platform.nanoTime();
		this.settled = false;
		this.stopped = false;
	}

	void stop() {
		this.stopped = true;
	}

	void close() {
		stop();
		this.thread.close();
	}

	/**
	 * Tells whether an owner is known now. Once the node is sure of one, no call is early
	 * any more.
	 */
	boolean check() {
		Ownership work = (this.node != null) ? this.node.ownership(this.name) : null;
		if (work == null || work.owner(Ownership.WHOLE).isEmpty()) {
			return false;
		}
		if (work.isSettled()) {
			this.settled = true;
		}
		return true;
	}

	boolean isEarly() {
		return !this.settled && !check();
	}

	/** A node that does not run yet may be waiting for the caller. */
	boolean isWorthWaiting() {
		return isEarly() && !this.stopped && isNodeRunning() && !isLate();
	}

	private boolean isNodeRunning() {
		MembershipState state = (this.node != null) ? this.node.state() : null;
		return state != null && state.running();
	}

	private boolean isLate() {
		return Duration.ofNanos(this.platform.nanoTime() - this.sinceNanos).compareTo(this.timeout) >= 0;
	}

	/**
	 * Waits in the time of the node, which in tests passes for whoever waits for a
	 * future.
	 */
	void await() {
		while (isWorthWaiting()) {
			try {
				this.platform.createFuture().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
			}
			catch (TimeoutException | ExecutionException ex) {
				// Time for another look
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return;
			}
		}
	}

	/**
	 * Lets another thread wait and make a call.
	 * @return {@code false} if the call is not early, or cannot wait
	 */
	boolean postpone(Runnable call) {
		if (!isWorthWaiting() || !this.room.tryAcquire()) {
			return false;
		}
		return this.thread.call(() -> {
			await();
			this.room.release();
			call.run();
		});
	}

	/** Says that an early call does not take place. */
	void skipped(Method method) {
		if (this.named.add(method)) {
			logger.warn("Skipped {}, because no owner of the work '{}' is known yet. {}",
					ClassUtils.getQualifiedMethodName(method), this.name, reason());
		}
	}

	private String reason() {
		if (this.stopped) {
			return "The application has stopped.";
		}
		if (!isNodeRunning()) {
			return "The node starts when all beans are created: call it later, for example at the ApplicationReadyEvent.";
		}
		if (isLate()) {
			return "Check that 'membership.ownership.minimum-members' instances run, or raise 'membership.ownership.startup-timeout'.";
		}
		return "Its thread must not wait, or too many calls do: call it from a scheduler or an ApplicationRunner.";
	}

}
