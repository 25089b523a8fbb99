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
 * Tells the application that services changed, in the manner of Spring Cloud. Comes last,
 * so that listeners find nothing stale, and on a thread of its own, so that one that
 * takes long holds up nothing but the next event, which then stands for all changes in
 * between.
 */
final class HeartbeatPublisher implements ServiceChangeListener, Ordered, DisposableBean {

	private static final Logger logger = LoggerFactory.getLogger(HeartbeatPublisher.class);

	/** How long listeners may take before the log says so. */
	static final Duration LONG = Duration.ofSeconds(5);

	private final ApplicationEventPublisher publisher;

	private final ListenerCalls thread;

	/** Always the same, so it waits once at most. */
	private final Runnable publication = this::publish;

	private final Function<Duration, Executor> later;

	/** The last change, and the last one that listeners are told of. */
	private long version;

	private long told;

	/** Who is calling listeners. */
	private @Nullable Thread caller;

	private boolean closed;

	/**
	 * Creates a publisher.
	 * @param publisher who has the listeners, and names the one that it calls
	 * @param threads makes an executor of one thread that the factory creates
	 * @param later returns who runs something after a time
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
		logger.warn("A listener of HeartbeatEvent failed", failure);
	}

	/** Returns the number of the last change, or 0 if there is nothing to tell. */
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

	/** Names a listener that takes long, and again when it has taken twice as long. */
	private void watch(long number, Duration patience) {
		this.later.apply(patience).execute(() -> warnOfDelay(number, patience));
	}

	private synchronized void warnOfDelay(long number, Duration patience) {
		if (this.caller != null && this.told == number) {
			Throwable where = new Throwable("It is here");
			where.setStackTrace(this.caller.getStackTrace());
			logger.warn("A listener of HeartbeatEvent takes long: listener={} elapsed={}s waiting={}",
					this.publisher.toString(), patience.toSeconds(), this.version - number, where);
			watch(number, patience.multipliedBy(2));
		}
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

	/** Waits for nobody: a listener may have brought this about. */
	@Override
	public synchronized void destroy() {
		this.closed = true;
		this.thread.close();
	}

}
