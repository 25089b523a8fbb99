package io.membership.spring.boot.autoconfigure.cache;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.CounterDefinition;
import io.membership.spring.boot.autoconfigure.internal.trace.CapturedTraceContext;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Batches local cache evictions and publishes them to the other instances. A batch that
 * the cluster rejects is retried later. Thread-safe.
 */
final class CacheEvictionPublisher extends BeforeOrAfterNodeLifecycle {

	/**
	 * Name of the event, which maps cache names to lists of encoded keys. An empty list
	 * means that the whole cache is stale.
	 */
	static final String EVENT = "membership.cache";

	/** The time to wait for more keys after the first key is added to a batch. */
	static final Duration BATCH_DELAY = Duration.ofMillis(10);

	/**
	 * The delay between consecutive batches, so that one instance cannot exhaust the
	 * cluster-wide event rate limit.
	 */
	static final Duration MIN_BATCH_INTERVAL = Duration.ofMillis(500);

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.cache.EvictionMail");

	static final CounterDefinition EVENT_COUNTER = new CounterDefinition("membership.cache.evictions",
			"Cache eviction events sent to or received from other instances", "cache", "direction");

	private final ObjectProvider<Membership> membership;

	private final Function<Duration, Executor> delayedExecutor;

	private final BeanFactory beans;

	private final ClusterEventTracing tracing;

	private final Object publishLock = new Object();

	private Map<String, StaleCacheKeys> pending = new TreeMap<>();

	private boolean isScheduled;

	/**
	 * Creates a publisher that sends batches while the node runs.
	 * @param membership publishes the events
	 * @param delayedExecutor returns an executor that runs tasks after the given delay
	 * @param beans provides the meters
	 * @param membershipPhase the lifecycle phase of the node
	 */
	CacheEvictionPublisher(ObjectProvider<Membership> membership, Function<Duration, Executor> delayedExecutor,
			BeanFactory beans, ClusterEventTracing tracing, int membershipPhase) {
		super(phaseAfter(membershipPhase));
		this.membership = membership;
		this.delayedExecutor = delayedExecutor;
		this.beans = beans;
		this.tracing = tracing;
	}

	/**
	 * Applies a change to the pending batch of a cache and schedules its publication.
	 */
	synchronized void add(String cache, Consumer<StaleCacheKeys> change) {
		StaleCacheKeys staleKeys = this.pending.computeIfAbsent(cache, (name) -> new StaleCacheKeys());
		change.accept(staleKeys);
		staleKeys.addCause(this.tracing.captureContext());
		if (!this.isScheduled) {
			schedule(BATCH_DELAY);
		}
	}

	private void schedule(Duration delay) {
		this.isScheduled = isRunning();
		if (isRunning()) {
			this.delayedExecutor.apply(delay).execute(this::flushAndReschedule);
		}
	}

	private void flushAndReschedule() {
		boolean published = flush();
		synchronized (this) {
			this.isScheduled = false;
			if (published || !this.pending.isEmpty()) {
				schedule(MIN_BATCH_INTERVAL);
			}
		}
	}

	/**
	 * Publishes the pending batch. Returns {@code false} if nothing was pending. This
	 * method sends the batch under a separate lock, which {@link #add} does not take. A
	 * thread that evicts a key therefore never waits for the send.
	 */
	private boolean flush() {
		synchronized (this.publishLock) {
			Map<String, StaleCacheKeys> batch = drainPending();
			if (!batch.isEmpty()) {
				publish(batch);
			}
			return !batch.isEmpty();
		}
	}

	private synchronized Map<String, StaleCacheKeys> drainPending() {
		Map<String, StaleCacheKeys> batch = this.pending;
		this.pending = new TreeMap<>();
		return batch;
	}

	private void publish(Map<String, StaleCacheKeys> batch) {
		Map<String, List<Object>> keys = new TreeMap<>();
		batch.forEach((cache, staleKeys) -> keys.put(cache, staleKeys.keys()));
		try {
			publishKeys(keys,
					batch.values().stream().map(StaleCacheKeys::causes).reduce(List.of(), CapturedTraceContext::merge));
			keys.keySet().forEach((cache) -> EVENT_COUNTER.increment(this.beans, cache, "sent"));
		}
		catch (EventRejectedException ex) {
			logger.debug("The eviction event for the caches {} was rejected and will be retried", keys.keySet(), ex);
			requeue(batch);
		}
		catch (RuntimeException ex) {
			logger.error("Failed to publish evictions for the caches {}. Other instances may keep stale values.",
					keys.keySet(), ex);
		}
	}

	private synchronized void requeue(Map<String, StaleCacheKeys> batch) {
		batch.forEach((cache, staleKeys) -> this.pending.merge(cache, staleKeys, StaleCacheKeys::merge));
	}

	private void publishKeys(Map<String, List<Object>> keys, List<CapturedTraceContext> causes) {
		Membership node = this.membership.getObject();
		try {
			// Check the size before tracing starts. Otherwise, a batch that is too large
			// would appear as a failed span, although the catch block below handles that
			// case.
			node.checkPublishable(EVENT, keys);
			this.tracing.publish(node, EVENT, keys, causes);
		}
		catch (InvalidPayloadException ex) {
			logger.debug("The evicted keys do not fit in one event, so other instances will clear the caches {}",
					keys.keySet(), ex);
			keys.replaceAll((cache, all) -> List.of());
			this.tracing.publish(node, EVENT, keys, causes);
		}
	}

	@Override
	public synchronized void start() {
		setRunning(true);
		if (!this.pending.isEmpty()) {
			schedule(BATCH_DELAY);
		}
	}

	/** Publishes the last batch before the node leaves. */
	@Override
	public void stop() {
		flush();
		synchronized (this) {
			setRunning(false);
		}
	}

}
