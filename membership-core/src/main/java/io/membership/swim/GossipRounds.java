package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * Passes rumors on between the probes, to a few random members in each round, for as long
 * as there are any (memberlist: {@code GossipInterval}, {@code GossipNodes}). News after
 * silence are told at once: a rumor travels as fast as the network is, and a busy node
 * still collects what it hears until its next round. Corrections do not wait, either: a
 * refutation has to overtake the suspicion, which was news after silence.
 */
final class GossipRounds extends Part {

	private static final int RECIPIENTS = 3;

	private final Dissemination dissemination;

	private final Messenger messenger;

	private final Clock.Timer next;

	private boolean running;

	/** When the next round may be. */
	private long dueNanos;

	/** When a correction need not wait for that. */
	private long correctableNanos;

	GossipRounds(Context context, Dissemination dissemination, Messenger messenger) {
		super(context);
		this.dissemination = dissemination;
		this.messenger = messenger;
		this.next = this.clock.timer();
	}

	void begin() {
		this.running = true;
		this.dueNanos = this.environment.nanoTime();
		this.correctableNanos = this.dueNanos;
		wake();
	}

	void stop() {
		this.running = false;
		this.next.cancel();
	}

	/** The next round is now, unless there was such a one less than a period ago. */
	void correct() {
		long now = this.environment.nanoTime();
		if (now - this.correctableNanos >= 0) {
			this.correctableNanos = now + options().gossipPeriod().toNanos();
			this.dueNanos = now;
			this.next.cancel();
		}
	}

	/** Goes on if there is something to say. */
	void wake() {
		if (this.running && !this.next.isWaiting() && this.dissemination.isEven() && this.dissemination.size() > 0) {
			Duration delay = Duration.ofNanos(Math.max(0, this.dueNanos - this.environment.nanoTime()));
			this.next.in(delay, this::round);
		}
	}

	/** Whether rumors would be on their way already if this node was not so busy. */
	boolean isDue() {
		return this.next.isWaiting() && this.dueNanos - this.environment.nanoTime() <= 0;
	}

	/**
	 * Whoever is alone has nobody to tell until somebody comes, which is news in itself.
	 */
	private void round() {
		if (!this.dissemination.isEven()) {
			return;
		}
		this.dueNanos = this.environment.nanoTime() + options().gossipPeriod().toNanos();
		List<MemberUri> recipients = recipients();
		try {
			recipients.forEach(this::tell);
		}
		finally {
			if (!recipients.isEmpty()) {
				wake();
			}
		}
	}

	private List<MemberUri> recipients() {
		List<MemberUri> recipients = new ArrayList<>();
		Sample<Rumor> members = this.table.sample();
		while (members.hasNext() && recipients.size() < RECIPIENTS) {
			Rumor member = members.next();
			if (!this.table.isSelf(member.uri()) && listens(member)) {
				recipients.add(member.uri());
			}
		}
		return recipients;
	}

	/**
	 * Who has just been declared dead shall hear of it, so that it can refute, for as
	 * long as others hear of it (memberlist: {@code GossipToTheDeadTime}).
	 */
	private boolean listens(Rumor member) {
		return member.isAlive() || member.status() == MemberStatus.SUSPECT
				|| (member.status() == MemberStatus.DEAD && this.dissemination.about(member.uri()) != null);
	}

	private void tell(MemberUri recipient) {
		if (this.dissemination.size() > 0) {
			this.messenger.gossip(recipient, envelope(recipient));
		}
	}

	/** Whoever does not know GOSSIP takes the rumors of a LEAVE from anybody. */
	private Function<List<Rumor>, Message> envelope(MemberUri recipient) {
		MemberUri self = this.table.selfUri();
		return this.abilities.can(recipient, Ability.GOSSIP) ? (rumors) -> new Message.Gossip(self, rumors)
				: (rumors) -> new Message.Leave(self, rumors);
	}

}
