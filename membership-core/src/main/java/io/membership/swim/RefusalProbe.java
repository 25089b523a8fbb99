package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * Sends a PING that was not answered once more, in a way that reveals whether the
 * target's host lives and its process is gone (RFC 1122 §4.1.3.3). That is a second
 * chance where a datagram was lost, and the quickest way to notice a crash. A refusal is
 * no proof: a process that restarts refuses for a moment, and a firewall may refuse in
 * the name of others. So it takes a second member that hears nothing to shorten a
 * suspicion, the suspect can still refute, and a refusal says nothing on a way that
 * failed while the target lived.
 * <p>
 * Refusals are scarce. Linux sends another host six at once and then one a second, for
 * all ports together, and any datagram to a closed port uses one up. Only between
 * <em>neighbours</em>, the members of one host, there is no limit.
 * <p>
 * The dead are asked twice as well, because the second PING comes from another port.
 * Behind a translation of addresses, a process may have taken the place of another one to
 * which all that comes from the first port is still led. That one does not hear answers
 * from the first port, either; so who asks the same twice is answered from both.
 */
final class RefusalProbe extends Part {

	/** The part of an ack timeout that a second answer, or a refusal, has. */
	private static final int PATIENCE = 2;

	/** More than ask in the time in which somebody asks again. */
	private static final int MOST_ASKING = 64;

	private final Messenger messenger;

	private final GoBetweens goBetweens;

	/** When those who asked last sent their PINGs, by their own clocks. */
	private final Map<MemberUri, Long> asked = new LinkedHashMap<>() {

		private static final long serialVersionUID = 1L;

		@Override
		protected boolean removeEldestEntry(Map.Entry<MemberUri, Long> eldest) {
			return size() > MOST_ASKING;
		}

	};

	RefusalProbe(Context context, Messenger messenger, GoBetweens goBetweens) {
		super(context);
		this.messenger = messenger;
		this.goBetweens = goBetweens;
	}

	static boolean areNeighbours(MemberUri one, MemberUri other) {
		return one.host().equals(other.host());
	}

	/**
	 * Repeats a PING, unless that is switched off or would tell nothing new.
	 * @param ping the data of this node's probe, or of one that it passed on
	 * @param onRefused called if the target's host refuses it
	 * @return whether the PING was repeated
	 */
	boolean repeat(ProbeData ping, Runnable onRefused) {
		MemberUri target = ping.target();
		if (target == null || !options().uses(MembershipExtension.REFUSAL_PROBE) || !isWorthwhile(target)) {
			return false;
		}
		this.messenger.repeatPing(target, ping, () -> {
			if (!this.goBetweens.isNeededFor(target)) {
				onRefused.run();
			}
		});
		return true;
	}

	/** Answers once more who did not hear the answer to the same PING. */
	void answered(Message.Ping ping, ProbeData answer) {
		MemberUri source = ping.data().source();
		if (source == null || !source.equals(ping.sender()) || !isWorthwhile(source)
				|| !options().uses(MembershipExtension.REFUSAL_PROBE)) {
			return;
		}
		Long before = this.asked.put(source, ping.data().sentAt());
		if (before != null && before == ping.data().sentAt()) {
			this.messenger.repeatAck(source, answer);
		}
	}

	private boolean isWorthwhile(MemberUri target) {
		Rumor known = this.table.get(target);
		return known != null && known.status().compareTo(MemberStatus.DEAD) <= 0 && !this.table.isSelf(target);
	}

	/**
	 * Returns how long to wait before others are asked if there is neither an answer nor
	 * a refusal. They need what is left of the period.
	 */
	static Duration patience(Duration ackTimeout, Duration period) {
		Duration left = period.minus(ackTimeout);
		Duration shorter = Durations.shorter(left, ackTimeout);
		return shorter.isNegative() ? Duration.ZERO : shorter.dividedBy(PATIENCE);
	}

}
