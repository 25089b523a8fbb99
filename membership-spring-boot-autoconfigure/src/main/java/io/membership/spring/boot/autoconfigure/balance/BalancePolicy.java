package io.membership.spring.boot.autoconfigure.balance;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.CallShares;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Chooses an instance of one service for each call, based on affinity keys, weights,
 * warm-up and zones.
 * <p>
 * The load balancer caches its instance lists, but instance ages and callers keep
 * changing. This class therefore recomputes the distribution for a list when the previous
 * result is older than a short refresh interval. Thread-safe and non-blocking.
 */
final class BalancePolicy {

	private static final long LONGEST_MOMENT_NANOS = TimeUnit.SECONDS.toNanos(1);

	/**
	 * How many distributions are cached. Hints, API versions and retries produce
	 * different instance lists for the same service.
	 */
	private static final int MOST_LISTS = 8;

	private final String service;

	private final Membership membership;

	private final LongSupplier nanoTime;

	private final WarmUp warmUp;

	private final @Nullable Callers callers;

	private final long momentNanos;

	/**
	 * Starts at a random value so that callers that start together begin with different
	 * instances.
	 */
	private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextLong());

	private volatile List<Weighing> recent = List.of();

	BalancePolicy(String service, Membership membership, LongSupplier nanoTime, WarmUp warmUp,
			@Nullable Callers callers) {
		this.service = service;
		this.membership = membership;
		this.nanoTime = nanoTime;
		this.warmUp = warmUp;
		this.callers = callers;
		this.momentNanos = Math.min(LONGEST_MOMENT_NANOS, warmUp.stepNanos());
	}

	/**
	 * Chooses an instance.
	 * @param instances the candidates, at least one
	 * @param key the affinity key of the call, or {@code null}
	 * @return one of the candidates
	 */
	ServiceInstance choose(List<ServiceInstance> instances, @Nullable String key) {
		Weighing weighing = weighing(instances);
		int index = (key != null) ? weighing.owners.of(key) : weighing.split.of(this.calls.incrementAndGet());
		return weighing.callees.get(index).instance();
	}

	private Weighing weighing(List<ServiceInstance> instances) {
		long now = this.nanoTime.getAsLong();
		List<Weighing> known = this.recent;
		for (int i = 0; i < known.size(); i++) {
			if (now - known.get(i).nanos < this.momentNanos && known.get(i).isOf(instances)) {
				return known.get(i);
			}
		}
		if (this.callers != null) {
			this.callers.calls(this.service);
		}
		Weighing fresh = new Weighing(instances, now);
		this.recent = Stream
			.concat(Stream.of(fresh), known.stream().filter((other) -> now - other.nanos < this.momentNanos))
			.limit(MOST_LISTS)
			.toList();
		return fresh;
	}

	/**
	 * Returns each instance's current share of calls, with the reason. This does not
	 * count as a call to the service.
	 */
	List<CallShares.Portion> explain(List<ServiceInstance> instances, boolean withKeys) {
		if (instances.isEmpty()) {
			return List.of();
		}
		Weighing weighing = new Weighing(instances, 0);
		return IntStream.range(0, weighing.callees.size()).mapToObj((i) -> weighing.explain(i, withKeys)).toList();
	}

	/**
	 * The distribution of calls over one instance list, computed at one point in time.
	 */
	private final class Weighing {

		private final long nanos;

		private final Object[] listed;

		private final List<Callee> callees;

		private final double[] warmth;

		private final String home;

		private final Map<String, Integer> calling;

		private final Split split;

		private final KeyOwners owners;

		Weighing(List<ServiceInstance> instances, long nanos) {
			Callers known = BalancePolicy.this.callers;
			this.nanos = nanos;
			this.listed = instances.toArray();
			this.callees = Callee.of(instances, BalancePolicy.this.membership);
			this.warmth = BalancePolicy.this.warmUp.of(this.callees);
			this.home = (known != null) ? known.zone() : "";
			this.calling = (known != null) ? known.of(BalancePolicy.this.service) : Map.of();
			this.split = new Split(this.callees, this.warmth,
					(due) -> this.calling.isEmpty() ? due : ZoneFlow.from(this.home, this.calling, due));
			this.owners = new KeyOwners(BalancePolicy.this.service, this.callees);
		}

		/**
		 * Compares the elements by identity, because some suppliers copy their list for
		 * each call and others modify it in place.
		 */
		boolean isOf(List<ServiceInstance> instances) {
			if (instances.size() != this.listed.length) {
				return false;
			}
			for (int i = 0; i < this.listed.length; i++) {
				if (instances.get(i) != this.listed[i]) {
					return false;
				}
			}
			return true;
		}

		CallShares.Portion explain(int index, boolean withKeys) {
			Callee callee = this.callees.get(index);
			List<String> reasons = new ArrayList<>();
			if (this.warmth[index] < 1) {
				reasons.add("warming up, at " + (int) (100 * this.warmth[index]) + " %");
			}
			if (this.callees.stream().anyMatch((other) -> other.weight() != callee.weight())) {
				reasons.add("weight " + callee.weight());
			}
			if (!this.calling.isEmpty()) {
				reasons.add(explain(callee.zone()));
			}
			return new CallShares.Portion(Callee.name(callee.instance()), this.split.share(index),
					withKeys ? this.owners.share(index) : null,
					reasons.isEmpty() ? "full share" : String.join("; ", reasons));
		}

		private String explain(String zone) {
			String place = zone.isEmpty() ? "no zone" : "zone " + zone;
			return String.format(Locale.ROOT, "%s%s: %d of %d callers, %d of %d instances",
					zone.equals(this.home) ? "own " : "", place, this.calling.getOrDefault(zone, 0),
					this.calling.values().stream().mapToInt(Integer::intValue).sum(),
					this.callees.stream().filter((other) -> other.zone().equals(zone)).count(), this.callees.size());
		}

	}

}
