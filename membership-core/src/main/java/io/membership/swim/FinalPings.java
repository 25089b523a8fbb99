package io.membership.swim;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.message.Rumor;

/**
 * Sends the direct ping that precedes the death of a member. The ping carries the
 * accusation, so a running member answers with its refutation. A node that hears no
 * member at all leaves the accusation out, because it could not receive the refutation.
 * <p>
 * A limited number of pings is in flight at a time, because a lost zone makes many
 * members die at once. The others wait in a queue.
 */
final class FinalPings extends Part {

	static final int MAX_IN_FLIGHT = 64;

	private final Probes probes;

	private final Paths paths;

	private final Listener listener;

	private final Map<MemberUri, Request> queue = new LinkedHashMap<>(0);

	private final Set<MemberUri> inFlight = new HashSet<>(0);

	/** Prevents recursion when a ping ends immediately, because it cannot be sent. */
	private boolean sending;

	FinalPings(Context context, Probes probes, Paths paths, Listener listener) {
		super(context);
		this.probes = probes;
		this.paths = paths;
		this.listener = listener;
	}

	/**
	 * Pings the subject of an accusation, unless a ping to it is already in flight.
	 * @param isCrashProven whether the wait can be short, because independent witnesses
	 * found the member's port closed
	 */
	void send(Rumor accusation, boolean isCrashProven) {
		if (!this.inFlight.contains(accusation.uri())) {
			this.queue.put(accusation.uri(), new Request(accusation.as(accusation.status()), isCrashProven));
			sendQueued();
		}
	}

	private void sendQueued() {
		if (this.sending) {
			return;
		}
		this.sending = true;
		try {
			while (!this.queue.isEmpty() && this.inFlight.size() < MAX_IN_FLIGHT) {
				MemberUri member = this.queue.keySet().iterator().next();
				Request request = Objects.requireNonNull(this.queue.remove(member));
				Probe probe = this.probes.create(Probe.Reason.FINAL_PING, member, this::over);
				probe.within(this.paths.finalPingTimeout(member, request.isCrashProven()));
				if (this.health.mayTell(request.accusation())) {
					probe.telling(request.accusation());
				}
				this.inFlight.add(member);
				probe.begin();
			}
		}
		finally {
			this.sending = false;
		}
	}

	private void over(Probe probe, ProbeResult result) {
		if (this.inFlight.remove(probe.target)) {
			this.listener.finalPingEnded(probe.target, result instanceof ProbeResult.Alive);
			sendQueued();
		}
	}

	void stop() {
		this.queue.clear();
		this.inFlight.clear();
	}

	/** Receives the results. */
	@FunctionalInterface
	interface Listener {

		void finalPingEnded(MemberUri member, boolean isAnswered);

	}

	private record Request(Rumor accusation, boolean isCrashProven) {
	}

}
