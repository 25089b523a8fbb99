package io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

import io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer.FailureRateComparison.Calls;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Records the outcomes of the recent calls to each instance of one service.
 * <p>
 * An instance is always compared with the calls that the other instances have answered
 * since its own oldest remembered call. An outage of the whole service therefore raises
 * both failure rates alike, however differently the instances are used. Not thread-safe.
 */
final class ServiceCallHistory {

	private static final int WINDOW = ServiceSettings.OutlierDetection.WINDOW;

	/** The number of failures that define {@link FailureRateComparison#othersLately}. */
	private static final int LATEST_FAILURES = 4;

	private final Map<ServiceInstance, InstanceWindow> windows = new HashMap<>();

	private long totalCalls;

	private long totalFailures;

	/** Records the outcome of a call. */
	void record(ServiceInstance instance, boolean failed) {
		this.windows.computeIfAbsent(instance, (key) -> new InstanceWindow()).add(failed);
		this.totalCalls++;
		this.totalFailures += failed ? 1 : 0;
	}

	/** Compares an instance with the others. Returns {@code null} if it has no calls. */
	@Nullable FailureRateComparison compare(ServiceInstance instance) {
		InstanceWindow window = this.windows.get(instance);
		return (window != null) ? window.compare() : null;
	}

	void forget(ServiceInstance instance) {
		this.windows.remove(instance);
	}

	/** Forgets the instances that are no longer in the given list. */
	void retain(List<ServiceInstance> instances) {
		if (this.windows.size() > instances.size()) {
			this.windows.keySet().retainAll(new HashSet<>(instances));
		}
	}

	/** The latest calls of one instance. */
	private final class InstanceWindow {

		/** A ring buffer with the service's total calls before each of these calls. */
		private final long[] totalCallsBefore = new long[WINDOW];

		/** A ring buffer with the service's total failures before each of these calls. */
		private final long[] totalFailuresBefore = new long[WINDOW];

		/** One bit for each call, which is set if the call failed. */
		private long outcomes;

		private long calls;

		void add(boolean failed) {
			int slot = (int) (this.calls++ % WINDOW);
			this.totalCallsBefore[slot] = ServiceCallHistory.this.totalCalls;
			this.totalFailuresBefore[slot] = ServiceCallHistory.this.totalFailures;
			this.outcomes = (this.outcomes << 1) | (failed ? 1 : 0);
		}

		FailureRateComparison compare() {
			int size = (int) Math.min(this.calls, WINDOW);
			int latest = 1;
			while (latest < size && ownCalls(latest).failed() < LATEST_FAILURES) {
				latest++;
			}
			return new FailureRateComparison(ownCalls(size), otherCalls(size), otherCalls(latest));
		}

		/** Returns the given number of this instance's latest calls. */
		private Calls ownCalls(int count) {
			return new Calls(Long.bitCount(this.outcomes << (WINDOW - count)), count);
		}

		/** Returns the calls of the other instances since the first of those calls. */
		private Calls otherCalls(int count) {
			int slot = (int) ((this.calls - count) % WINDOW);
			return new Calls(
					ServiceCallHistory.this.totalFailures - this.totalFailuresBefore[slot] - ownCalls(count).failed(),
					ServiceCallHistory.this.totalCalls - this.totalCallsBefore[slot] - count);
		}

	}

}
