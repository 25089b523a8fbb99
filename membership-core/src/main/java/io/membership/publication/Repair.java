package io.membership.publication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.swim.Clock;
import io.membership.swim.Underlay;

/**
 * Offers recent events to random members, so that they can request the events that they
 * missed (see {@link Requests}). A new event or a first request triggers a few eager
 * rounds. After that, one member receives an offer in each protocol period. A node that
 * stores no events sends nothing.
 * <p>
 * An offer lists the newest events. If not all events fit, half of the offers list older
 * events instead. Offers are split into small packets that fit any path MTU.
 */
final class Repair {

	/** The number of eager rounds, which run once per gossip period. */
	private static final int EAGER_ROUNDS = 8;

	private static final int EAGER_RECIPIENTS = 4;

	/** The maximum encoded size of an id and its age. */
	private static final int BYTES_OF_ENTRY = Requests.BYTES_OF_ID + 3;

	/** The maximum number of events in one offer. */
	private static final int MOST = 128;

	private final Underlay mesh;

	private final Archive archive;

	private final Novelty novelty;

	private final Packets packets;

	private final Retransmission retransmission;

	private final Clock.Timer nextRound;

	private int rounds;

	Repair(Underlay mesh, Archive archive, Novelty novelty, Packets packets, Retransmission retransmission) {
		this.mesh = mesh;
		this.archive = archive;
		this.novelty = novelty;
		this.packets = packets;
		this.retransmission = retransmission;
		this.nextRound = mesh.clock().timer();
	}

	/**
	 * Restarts the eager rounds, because there is a new event or a member has missed an
	 * event.
	 */
	void wake() {
		if (this.rounds >= EAGER_ROUNDS || !this.nextRound.isWaiting()) {
			this.nextRound.in(this.mesh.settings().gossipPeriod(), this::round);
		}
		this.rounds = 0;
	}

	private void round() {
		this.archive.expire();
		this.novelty.expire();
		this.retransmission.expire();
		if (this.archive.size() > 0) {
			offer((this.rounds < EAGER_ROUNDS) ? EAGER_RECIPIENTS : 1);
		}
		this.rounds++;
		if (!this.novelty.isEmpty()) {
			Duration soon = this.mesh.settings().gossipPeriod();
			Duration later = Collections.max(List.of(soon, this.mesh.settings().protocolPeriod()));
			this.nextRound.in((this.rounds < EAGER_ROUNDS) ? soon : later, this::round);
		}
	}

	private void offer(int count) {
		List<MemberUri> unknown = new ArrayList<>();
		List<MemberUri> recipients = this.mesh.drawRecipients(count, unknown);
		// Tarantool nodes do not forward capabilities, so request them for the next round
		unknown.stream().limit(count).forEach(this.mesh.freshness()::challenge);
		int most = Math.min(MOST, this.mesh.parcel(recipients, this::recent).roomFor(BYTES_OF_ENTRY));
		RandomGenerator random = this.mesh.environment().random();
		int skipped = (this.archive.size() > most && random.nextBoolean()) ? random.nextInt(this.archive.size()) : 0;
		List<Long> idsAndAges = this.archive.recent(skipped, most);
		int each = 2 * this.packets.roomFor(recipients, this::recent, BYTES_OF_ENTRY);
		for (int from = 0; from < idsAndAges.size(); from += each) {
			this.mesh.send(recipients, recent(idsAndAges.subList(from, Math.min(from + each, idsAndAges.size()))));
		}
	}

	private Message recent(List<Long> idsAndAges) {
		return new Message.RecentlyPublished(this.mesh.self().uri(), idsAndAges, List.of());
	}

}
