package io.membership.node.transport;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LargePacketLossDetector}.
 */
class LargePacketLossDetectorTests {

	private static final MemberUri SELF = MemberUri.of("self", 3301);

	private static final MemberUri PEER = MemberUri.of("peer", 3301);

	private static final int LARGE = LargePacketLossDetector.SAFE_BYTES + 1;

	private static final ProbeData PROBE = new ProbeData(SELF, PEER, 1, ProbeData.UNKNOWN, Map.of());

	private static final Message PING = new Message.Ping(SELF, PROBE, List.of());

	private static final Message ACK = new Message.Ack(PEER, PROBE, List.of());

	private static final Message GOSSIP = new Message.Gossip(PEER, List.of());

	@RegisterExtension
	final CapturedLog log = new CapturedLog(LargePacketLossDetector.class);

	private final Set<MemberUri> members = new HashSet<>(Set.of(PEER));

	private long now;

	private final LargePacketLossDetector detector = new LargePacketLossDetector(() -> 1472, () -> this.now,
			this.members::contains, () -> {
			});

	@Test
	void warnsIfAReachablePeerDoesNotAnswerLargePings() {
		requestRepeatedly(PING, LARGE, GOSSIP);
		assertThat(this.log.messages()).containsExactly(
				"Large packets to or from peer:3301 appear to be lost, although small packets arrive. The network's MTU is"
						+ " probably too small for membership.max-packet-size (maxPacketSize, currently 1472 bytes)."
						+ " This is logged at most every 10 min."
						+ " See docs/troubleshooting.md#a-member-is-declared-dead-after-its-metadata-has-grown in the membership manual.");
	}

	@Test
	void lostSmallPingsDoNotWarn() {
		requestRepeatedly(PING, LargePacketLossDetector.SAFE_BYTES, GOSSIP);
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void completelySilentPeerDoesNotWarn() {
		for (int i = 0; i < 20; i++) {
			this.detector.sent(PEER, PING, LARGE);
		}
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void nonMemberIsNotTracked() {
		this.members.clear();
		requestRepeatedly(PING, LARGE, GOSSIP);
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void forgettingAPeerResetsItsLossCount() {
		for (int i = 0; i < 4 * LargePacketLossDetector.TOLERATED_LOSSES; i++) {
			this.detector.sent(PEER, PING, LARGE);
			this.detector.received(GOSSIP);
			if (i % LargePacketLossDetector.TOLERATED_LOSSES == 0) {
				this.detector.forget(PEER);
			}
		}
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void ackResetsTheLossCount() {
		for (int i = 0; i < 20; i++) {
			this.detector.sent(PEER, PING, LARGE);
			this.detector.received((i % LargePacketLossDetector.TOLERATED_LOSSES == 0) ? ACK : GOSSIP);
		}
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void lossesFarApartAreNotAddedUp() {
		for (int i = 0; i < 20; i++) {
			this.detector.sent(PEER, PING, LARGE);
			this.detector.received(GOSSIP);
			this.now += Duration.ofSeconds(31).toNanos();
		}
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void warnsIfDigestsAreUnansweredAlthoughPingsAreAnswered() {
		Message digests = new Message.SyncDigests(SELF, List.of(1L), List.of());
		requestRepeatedly(digests, 100, ACK);
		assertThat(this.log.events()).hasSize(1);
	}

	@Test
	void unansweredDigestsOfAChangingListDoNotWarn() {
		for (long digest = 0; digest < 20; digest++) {
			this.detector.sent(PEER, new Message.SyncDigests(SELF, List.of(digest), List.of()), 100);
			this.detector.received(ACK);
		}
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void warnsIfOnlyLargeSendsFail() {
		failRepeatedly(LargePacketLossDetector.SAFE_BYTES);
		assertThat(this.log.events()).hasSize(1);
	}

	@Test
	void occasionalSendFailuresDoNotWarn() {
		failRepeatedly(LARGE);
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void failuresOfAllSendsDoNotWarn() {
		for (int i = 0; i < 20; i++) {
			this.detector.sendFailed(PEER, LARGE);
			this.detector.sendFailed(PEER, LargePacketLossDetector.SAFE_BYTES);
		}
		assertThat(this.log.events()).isEmpty();
	}

	/** Alternates failed large sends with successful sends of the given size. */
	private void failRepeatedly(int bytesSent) {
		for (int i = 0; i <= LargePacketLossDetector.TOLERATED_LOSSES + 1; i++) {
			this.detector.sendFailed(PEER, LARGE);
			this.detector.sent(PEER, GOSSIP, bytesSent);
		}
	}

	private void requestRepeatedly(Message request, int bytes, Message received) {
		for (int i = 0; i <= LargePacketLossDetector.TOLERATED_LOSSES + 1; i++) {
			this.detector.sent(PEER, request, bytes);
			this.detector.received(received);
			this.now += Duration.ofSeconds(2).toNanos();
		}
	}

}
