package io.membership.spring.boot.autoconfigure.discovery.internal.index;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

import io.membership.node.listeners.CoalescingCallbackQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.Ordered;

/**
 * Publishes Spring Cloud's {@link HeartbeatEvent} when service instances change. Despite
 * its name, the event is not periodic here. It tells event listeners, such as Spring
 * Cloud Gateway, to reload the instances.
 * <p>
 * Another {@link ServiceChangeListener} clears the load balancer's caches. This class is
 * notified last, so the caches are already cleared when the event listeners reload the
 * instances.
 * <p>
 * The event is published on a dedicated thread. A slow event listener therefore delays
 * the next event, but nothing else. If several changes occur while an event listener
 * runs, they are merged into one event.
 */
public final class DiscoveryHeartbeatEventPublisher implements ServiceChangeListener, Ordered, DisposableBean {

	private static final Logger logger = LoggerFactory.getLogger(DiscoveryHeartbeatEventPublisher.class);

	/** How long the listeners of one event may run before a warning is logged. */
	static final Duration SLOW_LISTENER_THRESHOLD = Duration.ofSeconds(5);

	private final ApplicationEventPublisher publisher;

	private final CoalescingCallbackQueue publishQueue;

	/**
	 * The task that publishes the event. The same task object is submitted for every
	 * change. The queue ignores an object that is already queued, so several changes
	 * result in one event.
	 */
	private final Runnable publishTask = this::publish;

	private final Function<Duration, Executor> delayedExecutor;

	/**
	 * The sequence number of the latest change to the service instances. It becomes the
	 * value of the event.
	 */
	private long version;

	private long publishedVersion;

	/** The thread that is calling the listeners, or {@code null} while idle. */
	private @Nullable Thread publishingThread;

	private boolean closed;

	/**
	 * Creates a publisher.
	 * @param publisher calls the event listeners. Its {@code toString()} method returns
	 * the name of the listener that is currently running.
	 * @param executorFactory creates a single-threaded executor from a thread factory
	 * @param delayedExecutor returns an executor that runs tasks after the given delay
	 */
	public DiscoveryHeartbeatEventPublisher(ApplicationEventPublisher publisher,
			Function<ThreadFactory, ExecutorService> executorFactory, Function<Duration, Executor> delayedExecutor) {
		this.publisher = publisher;
		this.delayedExecutor = delayedExecutor;
		this.publishQueue = CoalescingCallbackQueue.start("membership-heartbeat", executorFactory);
	}

	@Override
	public synchronized void servicesChanged(Set<String> services, long version) {
		this.version = version;
		this.publishQueue.call(this.publishTask);
	}

	private void publish() {
		long pendingVersion = beginPublication();
		if (pendingVersion > 0) {
			try {
				this.publisher.publishEvent(new HeartbeatEvent(this, pendingVersion));
			}
			catch (RuntimeException ex) {
				logListenerFailure(ex);
			}
			finally {
				endPublication();
			}
		}
	}

	public static void logListenerFailure(Throwable failure) {
		logger.warn(
				"A HeartbeatEvent listener failed, so it may have missed a change of the discovered service instances. Fix the listener named in the stack trace.",
				failure);
	}

	/**
	 * Records that this thread is about to publish an event. Returns the sequence number
	 * of the change to publish, or 0 if there is nothing to publish.
	 */
	private synchronized long beginPublication() {
		if (this.closed || this.publishedVersion == this.version) {
			return 0;
		}
		this.publishedVersion = this.version;
		this.publishingThread = Thread.currentThread();
		scheduleSlowListenerWarning(this.publishedVersion, SLOW_LISTENER_THRESHOLD);
		return this.publishedVersion;
	}

	private synchronized void endPublication() {
		this.publishingThread = null;
	}

	/**
	 * Schedules a warning in case a listener is still running after the delay. The delay
	 * doubles after each warning.
	 */
	private void scheduleSlowListenerWarning(long eventVersion, Duration delay) {
		this.delayedExecutor.apply(delay).execute(() -> warnIfStillRunning(eventVersion, delay));
	}

	private synchronized void warnIfStillRunning(long eventVersion, Duration delay) {
		if (this.publishingThread != null && this.publishedVersion == eventVersion) {
			Throwable stackTrace = new Throwable("Current stack trace of the listener");
			stackTrace.setStackTrace(this.publishingThread.getStackTrace());
			logger.warn(
					"A HeartbeatEvent listener is slow and delays further events: listener={} elapsed={}s "
							+ "waiting={} events. Changes to service instances reach all listeners late. The stack "
							+ "trace shows where the slow listener is blocked.",
					this.publisher.toString(), delay.toSeconds(), this.version - eventVersion, stackTrace);
			scheduleSlowListenerWarning(eventVersion, delay.multipliedBy(2));
		}
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

	/**
	 * Stops the publishing thread, but does not wait for the thread to end. Waiting could
	 * deadlock: if an event listener closes the application context, this method runs on
	 * the publishing thread.
	 */
	@Override
	public synchronized void destroy() {
		this.closed = true;
		this.publishQueue.close();
	}

}
