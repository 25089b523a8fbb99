package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;

/**
 * The recent calls of one instance, compared with the calls of all other instances of its
 * service.
 *
 * @param own the recent calls of the instance
 * @param others the calls of the other instances during the same time
 * @param othersLately the calls of the other instances during the instance's latest
 * failures. A rarely used instance remembers a long time, in which the recent failures of
 * the others would hardly count.
 */
record FailureRateComparison(Calls own, Calls others, Calls othersLately) {

	/**
	 * Different failure rates must explain the calls a million times better than equal
	 * rates. The threshold is that high because the comparison is repeated after every
	 * failed call.
	 */
	private static final double MIN_LOG_LIKELIHOOD_RATIO = Math.log(1e6);

	private static final int WINDOW = ServiceSettings.OutlierDetection.WINDOW;

	/**
	 * Returns whether the instance fails much more often than the others, and chance is
	 * not a plausible explanation. The others are no better if they reject more calls.
	 */
	boolean isOutlier(ServiceSettings.OutlierDetection settings) {
		return this.own.total() >= settings.minimumCalls() && this.others.total() >= settings.minimumCalls()
				&& this.own.failurePercent() - Math.max(this.others.failurePercent(),
						this.othersLately.failurePercent()) >= settings.failureMargin()
				&& this.own.errorPercent() >= this.others.errorPercent()
				&& logLikelihoodRatio() >= MIN_LOG_LIKELIHOOD_RATIO;
	}

	/**
	 * Returns whether the instance would be an outlier if the others had received more
	 * calls with the same results. That happens if the instance gets most of the calls,
	 * for example as the only one in the caller's zone.
	 */
	boolean lacksCallsToOthers(ServiceSettings.OutlierDetection settings) {
		Calls extrapolated = new Calls(Math.round(this.others.failurePercent() * WINDOW / 100),
				Math.round(this.others.errorPercent() * WINDOW / 100), WINDOW);
		return 2 * this.others.total() < this.own.total()
				&& new FailureRateComparison(this.own, extrapolated, this.othersLately).isOutlier(settings);
	}

	/** Returns half of the statistic of a G-test of independence. */
	private double logLikelihoodRatio() {
		Calls all = new Calls(this.own.failed() + this.others.failed(), this.own.errors() + this.others.errors(),
				this.own.total() + this.others.total());
		return this.own.logLikelihood() + this.others.logLikelihood() - all.logLikelihood();
	}

	String describe() {
		return this.own.failed() + " of its last " + this.own.total() + " calls failed, but only "
				+ this.others.failed() + " of " + this.others.total() + " calls to the other instances";
	}

	/**
	 * A number of calls, how many of them failed, and how many failed or were rejected.
	 */
	record Calls(long failed, long errors, long total) {

		double errorPercent() {
			return (this.total > 0) ? 100.0 * this.errors / this.total : 0;
		}

		double failurePercent() {
			return (this.total > 0) ? 100.0 * this.failed / this.total : 0;
		}

		Calls minus(Calls other) {
			return new Calls(this.failed - other.failed, this.errors - other.errors, this.total - other.total);
		}

		double logLikelihood() {
			return term(this.failed) + term(this.total - this.failed);
		}

		private double term(long count) {
			return (count > 0) ? count * Math.log((double) count / this.total) : 0;
		}

	}

}
