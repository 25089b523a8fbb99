package io.membership.swim;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.message.Rumor;

/**
 * Sends a last direct ping to a member before this node declares it dead. The ping
 * carries the SUSPECT or DEAD rumor, so a running member answers with a refutation. An
 * isolated node omits the rumor, because it could not receive the refutation.
 * <p>
 * The number of pings in flight is limited, because many members fail at once when a zone
 * is lost. Further pings wait in a queue.
 */
final class FinalPings {

	static final int MAX_IN_FLIGHT = 64;

	private final LocalHealth health;

	private final MemberTable table;

	private final Probes probes;

	private final Paths paths;

	private final Consumer<MemberUri> onUnanswered;

	private final Map<MemberUri, Request> queue = new LinkedHashMap<>(0);

	private final Map<MemberUri, Request> inFlight = new HashMap<>(0);

	/** Prevents recursion when a ping ends immediately, because it cannot be sent. */
	private boolean sending;

	FinalPings(LocalHealth health, MemberTable table, Probes probes, Paths paths, Consumer<MemberUri> onUnanswered) {
		this.health = health;
		this.table = table;
		this.probes = probes;
		this.paths = paths;
		this.onUnanswered = onUnanswered;
	}

	/**
	 * Pings the subject of a SUSPECT or DEAD rumor, unless a ping about the same
	 * incarnation is already in flight.
	 * @param isShort whether a short timeout is enough
	 */
	void send(Rumor accusation, boolean isShort) {
		Request request = new Request(accusation.as(accusation.status()), isShort, false);
		Request running = this.inFlight.get(accusation.uri());
		if (running == null) {
			this.queue.put(accusation.uri(), request);
			sendQueued();
		}
		else if (accusation.incarnation() > running.accusation().incarnation()) {
			this.inFlight.put(accusation.uri(), request.unsent(true));
		}
	}

	/** Pings a suspect whose suspicion is about to expire, with the full timeout. */
	void sendToSuspect(MemberUri suspect) {
		send(Objects.requireNonNull(this.table.get(suspect)), false);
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
				probe.within(this.paths.finalPingTimeout(member, request.isShort()));
				if (this.health.mayTell(request.accusation())) {
					probe.telling(request.accusation());
				}
				this.inFlight.put(member, request);
				probe.begin();
			}
		}
		finally {
			this.sending = false;
		}
	}

	private void over(Probe probe, ProbeResult result) {
		Request request = this.inFlight.remove(probe.target());
		if (request == null) {
			return;
		}
		// This node cancels its probes when it changes its URI
		boolean wasAbandoned = result instanceof ProbeResult.NoResponse && !probe.hasTimedOut();
		if (wasAbandoned || request.isUnsent()) {
			this.queue.put(probe.target(), request.unsent(false));
		}
		else if (!(result instanceof ProbeResult.Alive)) {
			this.onUnanswered.accept(probe.target());
		}
		sendQueued();
	}

	void stop() {
		this.queue.clear();
		this.inFlight.clear();
	}

	/**
	 * A final ping to send.
	 *
	 * @param accusation the SUSPECT or DEAD rumor that the ping carries
	 * @param isShort whether a short timeout is enough
	 * @param isUnsent whether the ping is waiting for a ping about an older incarnation
	 * to end
	 */
	private record Request(Rumor accusation, boolean isShort, boolean isUnsent) {

		Request unsent(boolean unsent) {
			return new Request(this.accusation, this.isShort, unsent);
		}

	}

}
