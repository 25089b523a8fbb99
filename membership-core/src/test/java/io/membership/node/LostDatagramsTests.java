package io.membership.node;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LostDatagrams}.
 */
class LostDatagramsTests {

	private static final MemberUri SELF = MemberUri.of("self", 3301);

	private static final MemberUri PEER = MemberUri.of("peer", 3301);

	private static final int LARGE = LostDatagrams.SAFE_BYTES + 1;

	private static final ProbeData PROBE = new ProbeData(SELF, PEER, 1, ProbeData.UNKNOWN, Map.of());

	private static final Message PING = new Message.Ping(SELF, PROBE, List.of());

	private static final Message ANSWER = new Message.Ack(PEER, PROBE, List.of());

	private static final Message SIGN_OF_LIFE = new Message.Gossip(PEER, List.of());

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final Set<MemberUri> members = new HashSet<>(Set.of(PEER));

	private long now;

	private final LostDatagrams lost = new LostDatagrams(() -> 1472, () -> this.now, this.members::contains);

	@BeforeEach
	void listenToTheLog() {
		this.log.start();
		logger().addAppender(this.log);
	}

	@AfterEach
	void close() {
		logger().detachAppender(this.log);
	}

	@Test
	void warnsIfAReachablePeerDoesNotAnswerLargePings() {
		askAgainAndAgain(PING, LARGE, SIGN_OF_LIFE);
		assertThat(this.log.list).extracting(ILoggingEvent::getFormattedMessage)
			.containsExactly(
					"Large packets to or from peer:3301 seem to be lost while small ones arrive. The network's MTU is"
							+ " probably too small. Lower membership.max-packet-size (maxPacketSize, now 1472 B) on all members,"
							+ " and keep payloads within it (logged at most every 10 min)");
	}

	@Test
	void lostSmallPingsDoNotWarn() {
		askAgainAndAgain(PING, LostDatagrams.SAFE_BYTES, SIGN_OF_LIFE);
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void completelySilentPeerDoesNotWarn() {
		for (int i = 0; i < 20; i++) {
			this.lost.sent(PEER, PING, LARGE);
		}
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void nonMemberIsNotTracked() {
		this.members.clear();
		askAgainAndAgain(PING, LARGE, SIGN_OF_LIFE);
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void forgettingAPeerResetsItsLossCount() {
		for (int i = 0; i < 4 * LostDatagrams.TOLERATED; i++) {
			this.lost.sent(PEER, PING, LARGE);
			this.lost.received(SIGN_OF_LIFE);
			if (i % LostDatagrams.TOLERATED == 0) {
				this.lost.forget(PEER);
			}
		}
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void ackResetsTheLossCount() {
		for (int i = 0; i < 20; i++) {
			this.lost.sent(PEER, PING, LARGE);
			this.lost.received((i % LostDatagrams.TOLERATED == 0) ? ANSWER : SIGN_OF_LIFE);
		}
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void lossesFarApartAreNotAddedUp() {
		for (int i = 0; i < 20; i++) {
			this.lost.sent(PEER, PING, LARGE);
			this.lost.received(SIGN_OF_LIFE);
			this.now += Duration.ofSeconds(31).toNanos();
		}
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void warnsIfDigestsAreUnansweredAlthoughPingsAreAnswered() {
		Message comparison = new Message.SyncDigests(SELF, List.of(1L), List.of());
		askAgainAndAgain(comparison, 100, ANSWER);
		assertThat(this.log.list).hasSize(1);
	}

	@Test
	void warnsIfOnlyLargeSendsFail() {
		refuseAgainAndAgain(LostDatagrams.SAFE_BYTES);
		assertThat(this.log.list).hasSize(1);
	}

	@Test
	void occasionalSendFailuresDoNotWarn() {
		refuseAgainAndAgain(LARGE);
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void failuresOfAllSendsDoNotWarn() {
		for (int i = 0; i < 20; i++) {
			this.lost.failed(PEER, LARGE);
			this.lost.failed(PEER, LostDatagrams.SAFE_BYTES);
		}
		assertThat(this.log.list).isEmpty();
	}

	/** Alternates failed large sends with successful sends of the given size. */
	private void refuseAgainAndAgain(int bytesSent) {
		for (int i = 0; i <= LostDatagrams.TOLERATED + 1; i++) {
			this.lost.failed(PEER, LARGE);
			this.lost.sent(PEER, SIGN_OF_LIFE, bytesSent);
		}
	}

	private void askAgainAndAgain(Message question, int bytes, Message heard) {
		for (int i = 0; i <= LostDatagrams.TOLERATED + 1; i++) {
			this.lost.sent(PEER, question, bytes);
			this.lost.received(heard);
			this.now += Duration.ofSeconds(2).toNanos();
		}
	}

	private static Logger logger() {
		return (Logger) LoggerFactory.getLogger(LostDatagrams.class);
	}

}
