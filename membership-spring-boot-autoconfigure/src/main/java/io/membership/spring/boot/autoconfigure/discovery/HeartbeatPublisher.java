package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

import io.membership.node.ListenerCalls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.Ordered;

/**
 * Publishes Spring Cloud's {@link HeartbeatEvent} when service instances change.
 * <p>
 * This listener runs after all other {@link ServiceChangeListener}s, so application
 * listeners never see stale caches. It publishes on a dedicated thread, so a slow
 * application listener delays only the next event. Changes that occur in the meantime are
 * merged into that event.
 */
final class HeartbeatPublisher implements ServiceChangeListener, Ordered, DisposableBean {

	private static final Logger logger = LoggerFactory.getLogger(HeartbeatPublisher.class);

	/** How long the listeners may run before a warning is logged. */
	static final Duration LONG = Duration.ofSeconds(5);

	private final ApplicationEventPublisher publisher;

	private final ListenerCalls thread;

	/** A single task instance, so that it is queued at most once. */
	private final Runnable publication = this::publish;

	private final Function<Duration, Executor> later;

	/** The version of the latest change. */
	private long version;

	private long told;

	/** The thread that is calling the listeners, or {@code null} while idle. */
	private @Nullable Thread caller;

	private boolean closed;

	/**
	 * Creates a publisher.
	 * @param publisher calls the listeners; its {@code toString()} names the running
	 * listener
	 * @param threads creates a single-threaded executor from a thread factory
	 * @param later returns an executor that runs tasks after the given delay
	 */
	HeartbeatPublisher(ApplicationEventPublisher publisher, Function<ThreadFactory, ExecutorService> threads,
			Function<Duration, Executor> later) {
		this.publisher = publisher;
		this.later = later;
		this.thread = ListenerCalls.start("membership-heartbeat", threads);
	}

	@Override
	public synchronized void servicesChanged(Set<String> services, long version) {
		this.version = version;
		this.thread.call(this.publication);
	}

	private void publish() {
		long news = begin();
		if (news > 0) {
			try {
				this.publisher.publishEvent(new HeartbeatEvent(this, news));
			}
			catch (RuntimeException ex) {
				listenerFailed(ex);
			}
			finally {
				end();
			}
		}
	}

	static void listenerFailed(Throwable failure) {
		logger.warn("A HeartbeatEvent listener failed", failure);
	}

	/**
	 * Starts a publication and returns its version, or 0 if there is nothing to publish.
	 */
	private synchronized long begin() {
		if (this.closed || this.told == this.version) {
			return 0;
		}
		this.told = this.version;
		this.caller = Thread.currentThread();
		watch(this.told, LONG);
		return this.told;
	}

	private synchronized void end() {
		this.caller = null;
	}

	/**
	 * Schedules a warning about a slow listener. The warning repeats with a doubled
	 * delay.
	 */
	private void watch(long number, Duration patience) {
		this.later.apply(patience).execute(() -> warnOfDelay(number, patience));
	}

	private synchronized void warnOfDelay(long number, Duration patience) {
		if (this.caller != null && this.told == number) {
			Throwable where = new Throwable("Current stack trace of the listener");
			where.setStackTrace(this.caller.getStackTrace());
			logger.warn(
					"A HeartbeatEvent listener is slow and delays further events: listener={} elapsed={}s waiting={}",
					this.publisher.toString(), patience.toSeconds(), this.version - number, where);
			watch(number, patience.multipliedBy(2));
		}
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

	/** Stops without waiting, because the caller may be one of the listeners. */
	@Override
	public synchronized void destroy() {
		this.closed = true;
		this.thread.close();
	}

}
