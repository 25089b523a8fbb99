package io.membership.swim.probe;

import io.membership.MemberUri;

/** Runs single steps of the {@link FailureDetector}, for tests in other packages. */
public final class ProbeSteps {

	private ProbeSteps() {
	}

	/**
	 * Registers a periodic probe, and reports its ACK as missing without sending its
	 * PING.
	 */
	public static void failDirectProbe(FailureDetector detector, InflightProbes probes, MemberUri target) {
		probes.createProbe(Probe.Trigger.PERIODIC, target);
		detector.onDirectProbeFailed();
	}

}
