package io.membership.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.swim.EventProtocolBridge;
import io.membership.swim.state.PauseAwareClock;

/**
 * Tells random members which events were published recently. The message is called an
 * <em>offer</em>, and lists the ids of those events. The recipient can then request the
 * events that it missed (see {@link MissedEventRequester}).
 * <p>
 * Normally, this node sends an offer to one member in each protocol period. When a new
 * event arrives or a member requests a missed event, this node runs a few <em>eager
 * rounds</em>. In eager rounds, this node sends offers more often and to more members. A
 * node that stores no events sends no offers.
 * <p>
 * An offer normally lists the newest events. This node may store more events than one
 * offer can list. In that case, half of the offers start at a random older event, so that
 * older events are offered too. Offers are split into small packets that fit any path
 * MTU.
 */
final class RecentEventAdvertiser {

	/** The number of eager rounds, which run once per gossip period. */
	private static final int EAGER_ROUNDS = 8;

	private static final int EAGER_RECIPIENTS = 4;

	/** The maximum encoded size of an id and its age. */
	private static final int ENTRY_BYTES = MissedEventRequester.ID_BYTES + 3;

	/** The maximum number of events in one offer. */
	private static final int MAX_EVENTS_PER_OFFER = 128;

	private final EventProtocolBridge bridge;

	private final EventRetransmissionBuffer buffer;

	private final EventDeduplicator deduplicator;

	private final PublishedEventPacker packer;

	private final EventRetransmitter retransmitter;

	private final PauseAwareClock.Timer roundTimer;

	private int rounds;

	RecentEventAdvertiser(EventProtocolBridge bridge, EventRetransmissionBuffer buffer, EventDeduplicator deduplicator,
			PublishedEventPacker packer, EventRetransmitter retransmitter) {
		this.bridge = bridge;
		this.buffer = buffer;
		this.deduplicator = deduplicator;
		this.packer = packer;
		this.retransmitter = retransmitter;
		this.roundTimer = bridge.clock().timer();
	}

	/**
	 * Restarts the eager rounds, because there is a new event or a member has missed an
	 * event.
	 */
	void restartEagerRounds() {
		if (this.rounds >= EAGER_ROUNDS || !this.roundTimer.isScheduled()) {
			this.roundTimer.schedule(this.bridge.currentOptions().gossipPeriod(), this::runRound);
		}
		this.rounds = 0;
	}

	private void runRound() {
		this.buffer.expire();
		this.deduplicator.expire();
		this.retransmitter.expire();
		if (this.buffer.size() > 0) {
			offer((this.rounds < EAGER_ROUNDS) ? EAGER_RECIPIENTS : 1);
		}
		this.rounds++;
		if (!this.deduplicator.isEmpty()) {
			Duration eagerDelay = this.bridge.currentOptions().gossipPeriod();
			Duration normalDelay = Collections.max(List.of(eagerDelay, this.bridge.currentOptions().protocolPeriod()));
			this.roundTimer.schedule((this.rounds < EAGER_ROUNDS) ? eagerDelay : normalDelay, this::runRound);
		}
	}

	private void offer(int count) {
		List<MemberUri> unknown = new ArrayList<>();
		List<MemberUri> recipients = this.bridge.selectRecipients(count, unknown);
		// The selection skips a member if this node does not know whether the member
		// supports events. This information is missing if a Tarantool node relayed the
		// gossip about the member, because Tarantool drops the information. Ping the
		// skipped members, so that their ACKs provide the information before the next
		// round.
		unknown.stream().limit(count).forEach(this.bridge.replayProtection()::challenge);
		int limit = Math.min(MAX_EVENTS_PER_OFFER,
				this.bridge.newPacketBuilder(recipients, this::offerMessage).roomFor(ENTRY_BYTES));
		RandomGenerator random = this.bridge.environment().random();
		int skipped = (this.buffer.size() > limit && random.nextBoolean()) ? random.nextInt(this.buffer.size()) : 0;
		List<Long> idsAndAges = this.buffer.recentIdsAndAges(skipped, limit);
		int valuesPerPacket = 2 * this.packer.idsPerSmallPacket(recipients, this::offerMessage, ENTRY_BYTES);
		for (int from = 0; from < idsAndAges.size(); from += valuesPerPacket) {
			this.bridge.send(recipients,
					offerMessage(idsAndAges.subList(from, Math.min(from + valuesPerPacket, idsAndAges.size()))));
		}
	}

	private Message offerMessage(List<Long> idsAndAges) {
		return new Message.EventOffer(this.bridge.self().uri(), idsAndAges, List.of());
	}

}
