package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.CallOutcome;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Ejects the outliers of one service: instances whose calls fail much more often than the
 * calls to the other instances. Like Envoy, this class requires a minimum number of calls
 * and limits the share of ejected instances. Unlike Envoy, it decides after each failed
 * call instead of periodically.
 * <p>
 * If a failing instance gets nearly all calls, there is nothing to compare it with. This
 * class then pauses the instance until the others have answered enough calls. If its
 * failures have only a few affinity keys, {@link FailingKeyTrials} come first.
 * Thread-safe.
 */
final class OutlierDetector {

	private static final Logger logger = LoggerFactory.getLogger(OutlierDetector.class);

	/** The time from a pause that found no outlier until the next pause. */
	private static final long PAUSE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

	private final ServiceCallHistory history = new ServiceCallHistory();

	private final ServiceSettings.OutlierDetection settings;

	private final EjectedInstanceTracker ejectionTracker;

	private final Listener listener;

	private @Nullable ServiceInstance paused;

	private long nextPauseNanos;

	private final FailingKeyTrials keyTrials;

	OutlierDetector(ServiceSettings.OutlierDetection settings, EjectedInstanceTracker ejectionTracker,
			Listener listener) {
		this.settings = settings;
		this.ejectionTracker = ejectionTracker;
		this.listener = listener;
		this.keyTrials = new FailingKeyTrials(ejectionTracker::nanoTime);
		this.nextPauseNanos = ejectionTracker.nanoTime();
	}

	/**
	 * Records the outcome of a call, and ejects the instance if it is an outlier.
	 * @param instances all instances of the service
	 */
	synchronized void recordCall(ServiceInstance instance, @Nullable String key, CallOutcome outcome,
			List<ServiceInstance> instances) {
		// Calls that end during an ejection must not count against the instance later
		if (this.ejectionTracker.isEjected(instance)) {
			return;
		}
		if (key != null && this.keyTrials.isFailing(key)) {
			return;
		}
		this.history.retain(instances);
		this.history.record(instance, key, outcome);
		if (key != null) {
			continueKeyTrials(instance, key, outcome, instances);
		}
		if (this.paused != null) {
			endPauseIfDecided(this.paused, instances);
		}
		FailureRateComparison comparison = (outcome == CallOutcome.FAILURE) ? this.history.compare(instance) : null;
		if (comparison != null) {
			judge(instance, comparison, instances);
		}
	}

	private void judge(ServiceInstance instance, FailureRateComparison comparison, List<ServiceInstance> instances) {
		boolean isOutlier = comparison.isOutlier(this.settings);
		if (!isOutlier && !comparison.lacksCallsToOthers(this.settings)) {
			return;
		}
		Map<String, Long> failuresByKey = this.history.failuresByKey(instance);
		long repetitions = failuresByKey.values().stream().mapToLong((failures) -> failures - 1).sum();
		if (repetitions > 0 && comparison.own().failed() - repetitions < this.settings.minimumCalls()) {
			this.keyTrials.tryElsewhere(instance,
					failuresByKey.entrySet()
						.stream()
						.filter((entry) -> entry.getValue() > 1)
						.map(Map.Entry::getKey)
						.toList());
		}
		else if (isOutlier) {
			eject(instance, comparison, instances);
		}
		else if (this.paused == null && this.ejectionTracker.nanoTime() - this.nextPauseNanos >= 0
				&& pause(instance, instances)) {
			this.paused = instance;
		}
	}

	/** Returns the instances that a call with the key must not go to. */
	List<ServiceInstance> instancesToAvoid(String key) {
		return this.keyTrials.instancesToAvoid(key);
	}

	/** Hides an instance, so that calls go to the others for comparison. */
	synchronized boolean pause(ServiceInstance instance, List<ServiceInstance> instances) {
		if (instances.size() < 2 || this.ejectionTracker.isEjected(instance) || !mayEject(instance, instances)) {
			return false;
		}
		this.ejectionTracker.pause(instance);
		this.listener.onPauseChanged(instance, EjectedInstanceTracker.MAX_EJECTION_TIME);
		return true;
	}

	private void continueKeyTrials(ServiceInstance called, String key, CallOutcome outcome,
			List<ServiceInstance> instances) {
		for (ServiceInstance avoided : this.keyTrials.instancesToAvoid(key)) {
			if (avoided.equals(called)) {
				continue;
			}
			int successes = this.keyTrials.record(avoided, key, outcome);
			FailureRateComparison comparison = this.history.compare(avoided);
			if (this.keyTrials.isFailing(key)) {
				endKeyTrial(avoided);
				this.history.forget(avoided);
			}
			else if (successes >= this.settings.minimumCalls() && comparison != null
					&& comparison.isOutlier(this.settings)) {
				endKeyTrial(avoided);
				eject(avoided, comparison, instances);
			}
		}
	}

	private void endKeyTrial(ServiceInstance instance) {
		this.keyTrials.end(instance);
		if (this.ejectionTracker.isPaused(instance)) {
			this.ejectionTracker.resume(instance);
			this.listener.onPauseChanged(instance, Duration.ZERO);
		}
	}

	private void endPauseIfDecided(ServiceInstance instance, List<ServiceInstance> instances) {
		FailureRateComparison comparison = this.history.compare(instance);
		if (comparison != null && this.ejectionTracker.isPaused(instance) && !comparison.isOutlier(this.settings)
				&& comparison.others().total() < ServiceSettings.OutlierDetection.WINDOW) {
			return;
		}
		this.paused = null;
		this.ejectionTracker.resume(instance);
		if (comparison != null && comparison.isOutlier(this.settings)) {
			eject(instance, comparison, instances);
		}
		else {
			this.nextPauseNanos = this.ejectionTracker.nanoTime() + PAUSE_INTERVAL_NANOS;
		}
		this.listener.onPauseChanged(instance, Duration.ZERO);
	}

	private void eject(ServiceInstance instance, FailureRateComparison comparison, List<ServiceInstance> instances) {
		Duration ejectionTime = mayEject(instance, instances)
				? this.ejectionTracker.recordOutlier(instance, comparison.describe()) : null;
		if (ejectionTime != null) {
			this.history.forget(instance);
			this.listener.onOutlierEjected(instance, ejectionTime, comparison.describe());
		}
	}

	private boolean mayEject(ServiceInstance instance, List<ServiceInstance> instances) {
		long ejectedAfterwards = 1 + instances.stream()
			.filter((other) -> !other.equals(instance) && this.ejectionTracker.isEjectedOrAwaitingTrial(other))
			.count();
		if (100 * ejectedAfterwards > (long) this.settings.maxEjectedPercent() * instances.size()) {
			logger.debug(
					"Did not eject the failing instance {}, because more than {} % of {} instances would be ejected",
					instance, this.settings.maxEjectedPercent(), instances.size());
			return false;
		}
		return true;
	}

	/** Is notified when the set of callable instances changes. */
	interface Listener {

		void onOutlierEjected(ServiceInstance instance, Duration ejectionTime, String evidence);

		/** Called when a pause begins, and with a duration of zero when it ends. */
		void onPauseChanged(ServiceInstance instance, Duration maxDuration);

	}

}
