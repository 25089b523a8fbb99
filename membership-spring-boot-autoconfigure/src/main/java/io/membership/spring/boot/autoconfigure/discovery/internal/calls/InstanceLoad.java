package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The active calls and the typical response time of one instance, as this application
 * observes them. Thread-safe.
 */
public final class InstanceLoad {

	/**
	 * A call counts as active for one to two such periods. A plain counter would grow
	 * indefinitely with a client that does not report the end of every call.
	 */
	static final long ACTIVE_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

	/** The reciprocal of the weight that the latest call has in the response time. */
	private static final int SMOOTHING = 8;

	/** The first calls are not typical, because they open connections. */
	private static final int MIN_SAMPLES = 3;

	/** Added to each response time, so that fractions of a millisecond do not matter. */
	private static final double LATENCY_FLOOR_MILLIS = 1;

	/** The weight that the latest call has in the error rate. */
	private static final double ERROR_WEIGHT = 1.0 / 32;

	/** Error rates within this factor count as alike. */
	private static final double ERROR_FACTOR = 1.5;

	/** A difference of error rates that one recent error exceeds. */
	private static final double ERROR_MARGIN = 0.02;

	private long period;

	private int activeSinceCurrentPeriod;

	private int activeSincePreviousPeriod;

	private int samples;

	/**
	 * The moving average of the logarithm of the response time. Unlike an arithmetic
	 * mean, it is not dominated by one expensive request.
	 */
	private double logLatency;

	private volatile double latencyMillis = Double.NaN;

	/** The moving average of the share of rejections and failures. */
	private volatile double errorRate;

	InstanceLoad(long now) {
		this.period = periodOf(now);
	}

	synchronized void onCallStart(long now) {
		advance(now);
		this.activeSinceCurrentPeriod++;
	}

	synchronized void onCallEnd(long startNanos, long now, CallOutcome outcome, double responseMillis) {
		advance(now);
		long age = this.period - periodOf(startNanos);
		if (age == 0 && this.activeSinceCurrentPeriod > 0) {
			this.activeSinceCurrentPeriod--;
		}
		else if (age == 1 && this.activeSincePreviousPeriod > 0) {
			this.activeSincePreviousPeriod--;
		}
		if (outcome != CallOutcome.CANCELLED) {
			this.errorRate += ((outcome.isError() ? 1 : 0) - this.errorRate) * ERROR_WEIGHT;
		}
		double sample = Math.log(responseMillis + LATENCY_FLOOR_MILLIS);
		// Only a successful response can make an instance look fast
		if (outcome == CallOutcome.SUCCESS || (this.samples > 0 && sample > this.logLatency)) {
			this.samples = Math.min(this.samples + 1, SMOOTHING);
			this.logLatency += (sample - this.logLatency) / this.samples;
			this.latencyMillis = (this.samples >= MIN_SAMPLES) ? Math.exp(this.logLatency) : Double.NaN;
		}
	}

	public synchronized int activeCalls(long now) {
		advance(now);
		return this.activeSinceCurrentPeriod + this.activeSincePreviousPeriod;
	}

	/**
	 * Returns the typical response time plus one millisecond, or NaN if it is unknown.
	 */
	public double latencyMillis() {
		return this.latencyMillis;
	}

	/**
	 * Returns whether this instance has recently rejected or failed more of its calls.
	 */
	public boolean hasMoreErrorsThan(InstanceLoad other) {
		return this.errorRate > ERROR_FACTOR * other.errorRate + ERROR_MARGIN;
	}

	/** Returns whether this object has been neither read nor updated for a while. */
	synchronized boolean isUnusedFor(Duration time, long now) {
		return periodOf(now) - this.period > time.toNanos() / ACTIVE_PERIOD_NANOS;
	}

	/** Describes the load for the dashboard. */
	public String describe(long now) {
		double latency = this.latencyMillis;
		return "active calls: " + activeCalls(now) + (Double.isNaN(latency) ? ""
				: String.format(Locale.ROOT, ", response time: %.1f ms", latency - LATENCY_FLOOR_MILLIS));
	}

	private void advance(long now) {
		long current = periodOf(now);
		if (current > this.period) {
			this.activeSincePreviousPeriod = (current == this.period + 1) ? this.activeSinceCurrentPeriod : 0;
			this.activeSinceCurrentPeriod = 0;
			this.period = current;
		}
	}

	private static long periodOf(long nanos) {
		return Math.floorDiv(nanos, ACTIVE_PERIOD_NANOS);
	}

}
