package io.membership.spring.boot.autoconfigure.cache;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.CounterDefinition;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import io.membership.spring.boot.autoconfigure.internal.ShutdownOrder;
import io.membership.spring.boot.autoconfigure.internal.trace.CapturedTraceContext;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.membership.support.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/**
 * Batches local cache evictions and publishes them to the other instances. A batch that
 * the node rejects, for example because it has not started yet, is retried later.
 * Thread-safe.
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

	/** How often the shutdown retries a last batch that the rate limit has rejected. */
	private static final int LAST_BATCH_RETRIES = 20;

	private static final Duration LAST_BATCH_RETRY_DELAY = Duration.ofMillis(100);

	/** This many consecutive rejections delay an eviction by more than a second. */
	private static final int REJECTIONS_BEFORE_WARNING = 3;

	private static final Logger logger = LoggerFactory.getLogger(CacheEvictionPublisher.class);

	static final CounterDefinition EVENT_COUNTER = new CounterDefinition("membership.cache.evictions",
			"Cache eviction events sent to or received from other instances", "cache", "direction");

	/** Keeps the node, because a context that is closing finds no beans. */
	private final SingletonSupplier<Membership> membership;

	private final NodeTimer timer;

	private final EvictionHistories histories;

	private final ConfigurableApplicationContext context;

	private final ClusterEventTracing tracing;

	private final Object publishLock = new Object();

	private Map<String, StaleCacheKeys> pending = new TreeMap<>();

	private boolean isScheduled;

	/**
	 * Identifies this start. Processes that are restored from one checkpoint must differ.
	 */
	private volatile long source;

	private final LogThrottle unsentWarning = new LogThrottle(logger);

	private final LogThrottle delayWarning = new LogThrottle(logger);

	/** The consecutive rejections by a running node. Guarded by {@link #publishLock}. */
	private long rejections;

	/** Guarded by {@link #publishLock}. */
	private final Set<String> overflowedCaches = new HashSet<>();

	/**
	 * Creates a publisher.
	 * @param membership publishes the events
	 * @param context the context that runs this publisher, and provides the meters
	 */
	CacheEvictionPublisher(ObjectProvider<Membership> membership, NodeTimer timer, EvictionHistories histories,
			ConfigurableApplicationContext context, ClusterEventTracing tracing) {
		super(ShutdownOrder.FLUSH_PHASE);
		this.membership = SingletonSupplier.of((Supplier<Membership>) membership::getObject);
		this.timer = timer;
		this.histories = histories;
		this.context = context;
		this.tracing = tracing;
	}

	/**
	 * Applies a change to the pending batch of a cache and schedules its publication.
	 */
	void add(String cache, Consumer<StaleCacheKeys> change) {
		boolean isLate;
		synchronized (this) {
			StaleCacheKeys staleKeys = this.pending.computeIfAbsent(cache, (name) -> new StaleCacheKeys());
			change.accept(staleKeys);
			staleKeys.addCause(this.tracing.captureContext());
			if (!this.isScheduled) {
				schedule(BATCH_DELAY);
			}
			isLate = !isRunning() && this.context.isClosed();
		}
		if (isLate) {
			flush();
			discardPending();
		}
	}

	private void schedule(Duration delay) {
		this.isScheduled = isRunning();
		if (isRunning()) {
			this.timer.schedule(delay, this::flushAndReschedule);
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
		batch.forEach(this::warnOfFirstOverflow);
		try {
			send(batch);
			this.rejections = 0;
			batch.keySet().forEach((cache) -> EVENT_COUNTER.increment(this.context.getBeanFactory(), cache, "sent"));
		}
		catch (EventRejectedException ex) {
			logger.debug("The eviction event for the caches {} was rejected and will be retried", batch.keySet(), ex);
			requeue(batch);
			if (NodeState.isRunning(node()) && ++this.rejections == REJECTIONS_BEFORE_WARNING) {
				this.delayWarning.warn(
						"Evictions cannot be sent yet, so other instances keep stale values: caches={}. {}. "
								+ "Still retrying. If the rate is too high, evict less often or use a shared cache.",
						batch.keySet(), ex.getMessage());
			}
		}
		catch (RuntimeException ex) {
			if (!(ex instanceof InvalidPayloadException) || !publishSmaller(batch)) {
				logger.error("Failed to publish evictions for the caches {}. Other instances may keep stale values.",
						batch.keySet(), ex);
			}
		}
	}

	private void warnOfFirstOverflow(String cache, StaleCacheKeys staleKeys) {
		if (staleKeys.hasOverflowed() && this.overflowedCaches.add(cache)) {
			logger
				.warn("Too many keys were evicted at once, so other instances clear the whole cache: cache={}. A batch "
						+ "holds {} keys, and must fit in one packet. Spread bulk changes over time, or use shorter keys.",
						cache, StaleCacheKeys.MAX_KEYS);
		}
	}

	/**
	 * Splits a batch by cache first, so that no cache is cleared for the keys of another.
	 */
	private boolean publishSmaller(Map<String, StaleCacheKeys> batch) {
		if (batch.size() > 1) {
			batch.forEach((cache, staleKeys) -> publish(Map.of(cache, staleKeys)));
			return true;
		}
		StaleCacheKeys staleKeys = batch.values().iterator().next();
		if (staleKeys.keys().isEmpty()) {
			return false;
		}
		logger.debug("The evicted keys do not fit in one event, so other instances will clear the cache {}",
				batch.keySet());
		staleKeys.markOverflowed();
		publish(batch);
		return true;
	}

	private synchronized void requeue(Map<String, StaleCacheKeys> batch) {
		batch.forEach((cache, staleKeys) -> this.pending.merge(cache, staleKeys, StaleCacheKeys::merge));
	}

	private Membership node() {
		return this.membership.obtain();
	}

	private void send(Map<String, StaleCacheKeys> batch) {
		long now = this.timer.now().millis();
		List<BatchReport> previous = batch.keySet()
			.stream()
			.map((cache) -> this.histories.of(cache).latestOf(this.source, now))
			.toList();
		Map<String, Object> event = new TreeMap<>();
		batch.forEach((cache, staleKeys) -> event.put(cache, staleKeys.keys()));
		event.put(BatchReport.PREVIOUS, BatchReport.encode(previous));
		// A batch that is too large must not appear as a failed span
		node().checkPublishable(EVENT, event);
		this.tracing.publish(node(), EVENT, event,
				batch.values().stream().map(StaleCacheKeys::causes).reduce(List.of(), CapturedTraceContext::merge));
		previous.forEach((report) -> this.histories.of(report.cache()).applyOwnAfter(report, now));
	}

	@Override
	public synchronized void start() {
		this.source = this.timer.platform().createRandom().nextLong(Long.MAX_VALUE);
		setRunning(true);
		if (!this.pending.isEmpty()) {
			schedule(BATCH_DELAY);
		}
	}

	/**
	 * Publishes the last batch if the node stops in the next phase. Later evictions then
	 * wait for a restart.
	 */
	@Override
	public void stop() {
		if (NodeState.engine(node()) == null || !this.context.isClosed()) {
			publishLastBatch();
		}
	}

	private void publishLastBatch() {
		synchronized (this) {
			setRunning(false);
		}
		Membership node = node();
		flush();
		for (int i = 0; i < LAST_BATCH_RETRIES && hasPending() && NodeState.isRunning(node); i++) {
			LockSupport.parkNanos(LAST_BATCH_RETRY_DELAY.toNanos());
			flush();
		}
	}

	private synchronized boolean hasPending() {
		return !this.pending.isEmpty();
	}

	/** Publishes the last batch, after all beans are destroyed. */
	void finish() {
		if (isRunning()) {
			publishLastBatch();
		}
		discardPending();
	}

	private void discardPending() {
		Set<String> caches = drainPending().keySet();
		if (!caches.isEmpty()) {
			this.unsentWarning.warn("Evictions from the caches {} were not sent, because this instance has stopped or "
					+ "the cluster has too many events. Other instances may keep stale values. Let the shutdown "
					+ "wait for the threads that evict.", caches);
			caches.forEach((cache) -> EVENT_COUNTER.increment(this.context.getBeanFactory(), cache, "unsent"));
		}
	}

}
