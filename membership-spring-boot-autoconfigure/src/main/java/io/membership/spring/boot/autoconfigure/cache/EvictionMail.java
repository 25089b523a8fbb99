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
import io.membership.spring.boot.autoconfigure.internal.NodeCompanion;
import io.membership.spring.boot.autoconfigure.internal.Tally;
import io.membership.spring.boot.autoconfigure.internal.trace.Cause;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Batches local cache evictions and publishes them to the other instances. A batch that
 * the cluster rejects is retried later. Thread-safe.
 */
final class EvictionMail extends NodeCompanion {

	/**
	 * Name of the event, which maps cache names to lists of encoded keys. An empty list
	 * means that the whole cache is stale.
	 */
	static final String EVENT = "membership.cache";

	/** How long the first key of a batch waits for more keys. */
	static final Duration PAUSE = Duration.ofMillis(10);

	/**
	 * The delay between consecutive batches, so that one instance cannot exhaust the
	 * cluster-wide event rate limit.
	 */
	static final Duration LONGER_PAUSE = Duration.ofMillis(500);

	private static final Logger logger = LoggerFactory.getLogger(EvictionMail.class);

	static final Tally EVENTS = new Tally("membership.cache.evictions",
			"Cache eviction events sent to or received from other instances", "cache", "direction");

	private final ObjectProvider<Membership> membership;

	private final Function<Duration, Executor> later;

	private final BeanFactory beans;

	private final MeshTracing tracing;

	private final Object publishing = new Object();

	private Map<String, Outdated> untold = new TreeMap<>();

	private boolean isScheduled;

	/**
	 * Creates a publisher that sends batches while the node runs.
	 * @param membership publishes the events
	 * @param later returns an executor that runs tasks after the given delay
	 * @param beans provides the meters
	 * @param membershipPhase the lifecycle phase of the node
	 */
	EvictionMail(ObjectProvider<Membership> membership, Function<Duration, Executor> later, BeanFactory beans,
			MeshTracing tracing, int membershipPhase) {
		super(within(membershipPhase));
		this.membership = membership;
		this.later = later;
		this.beans = beans;
		this.tracing = tracing;
	}

	/**
	 * Applies a change to the pending batch of a cache and schedules its publication.
	 */
	synchronized void add(String cache, Consumer<Outdated> change) {
		Outdated outdated = this.untold.computeIfAbsent(cache, (name) -> new Outdated());
		change.accept(outdated);
		outdated.causedBy(this.tracing.cause());
		if (!this.isScheduled) {
			schedule(PAUSE);
		}
	}

	private void schedule(Duration pause) {
		this.isScheduled = isRunning();
		if (isRunning()) {
			this.later.apply(pause).execute(this::tellUntold);
		}
	}

	private void tellUntold() {
		boolean wasNews = publishUntold();
		synchronized (this) {
			this.isScheduled = false;
			if (wasNews || !this.untold.isEmpty()) {
				schedule(LONGER_PAUSE);
			}
		}
	}

	/**
	 * Publishes the pending batch and returns whether there was one. It uses a separate
	 * lock, so evicting threads never wait for the node.
	 */
	private boolean publishUntold() {
		synchronized (this.publishing) {
			Map<String, Outdated> taken = take();
			if (!taken.isEmpty()) {
				publish(taken);
			}
			return !taken.isEmpty();
		}
	}

	private synchronized Map<String, Outdated> take() {
		Map<String, Outdated> taken = this.untold;
		this.untold = new TreeMap<>();
		return taken;
	}

	private void publish(Map<String, Outdated> taken) {
		Map<String, List<Object>> keys = new TreeMap<>();
		taken.forEach((cache, outdated) -> keys.put(cache, outdated.keys()));
		try {
			publishKeys(keys, taken.values().stream().map(Outdated::causes).reduce(List.of(), Cause::merge));
			keys.keySet().forEach((cache) -> EVENTS.count(this.beans, cache, "sent"));
		}
		catch (EventRejectedException ex) {
			logger.debug("The eviction event for the caches {} was rejected and will be retried", keys.keySet(), ex);
			putBack(taken);
		}
		catch (RuntimeException ex) {
			logger.error("Failed to publish evictions for the caches {}. Other instances may keep stale values.",
					keys.keySet(), ex);
		}
	}

	private synchronized void putBack(Map<String, Outdated> taken) {
		taken.forEach((cache, outdated) -> this.untold.merge(cache, outdated, Outdated::and));
	}

	private void publishKeys(Map<String, List<Object>> keys, List<Cause> causes) {
		Membership node = this.membership.getObject();
		try {
			// Check the size first, so that an oversized batch is not traced as a failure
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
		if (!this.untold.isEmpty()) {
			schedule(PAUSE);
		}
	}

	/** Publishes the last batch before the node leaves. */
	@Override
	public void stop() {
		publishUntold();
		synchronized (this) {
			setRunning(false);
		}
	}

}
