package io.membership;

import java.time.Duration;

/**
 * The result of a single ping that was sent with {@link Membership#probeUri}.
 */
public sealed interface ProbeResult {

	/**
	 * The target responded.
	 *
	 * @param roundTripTime the time from the ping to the ack
	 */
	record Alive(Duration roundTripTime) implements ProbeResult {

	}

	/**
	 * No node with the given URI responded within the ack timeout. This is also the
	 * result if the target advertises a different URI, or if the DNS lookup takes longer
	 * than the timeout.
	 */
	record NoResponse() implements ProbeResult {

	}

	/**
	 * The ping could not be sent.
	 *
	 * @param reason a human-readable explanation
	 */
	record NotSent(String reason) implements ProbeResult {

	}

}
