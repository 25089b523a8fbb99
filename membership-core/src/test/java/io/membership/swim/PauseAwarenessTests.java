package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.swim.state.PauseAwareClock;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node does not count its own pause against other members.
 */
class PauseAwarenessTests {

	private static final MembershipOptions PAUSE_AWARE = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.PAUSE_AWARENESS))
		.build();

	@RegisterExtension
	final CapturedLog log = new CapturedLog(PauseAwareClock.class).onTestThread();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(11);

	private final FakePeer peer = this.cluster.peer(2);

	@ParameterizedTest
	@ValueSource(ints = { 300, 1000, 2000, 8000, 60_000 })
	void ackAfterAPauseIsInTime(int millis) {
		VirtualNode node = probing(PAUSE_AWARE);
		answerAfterAPauseOf(Duration.ofMillis(millis));
		assertThat(node.events()).noneMatch((event) -> event.member().status() == MemberStatus.SUSPECT);
	}

	@Test
	void ackAfterAPauseIsLateWithoutTheExtension() {
		VirtualNode node = probing(MembershipOptions.REFERENCE);
		answerAfterAPauseOf(Duration.ofSeconds(2));
		assertThat(node.events()).anyMatch((event) -> event.member().status() == MemberStatus.SUSPECT);
	}

	@Test
	void aPauseGivesSuspectsMoreTime() {
		VirtualNode node = this.cluster.node(1, PAUSE_AWARE).begin(this.peer);
		this.cluster.until("suspect", Duration.ofSeconds(5), () -> node.sees(this.peer, MemberStatus.SUSPECT));
		this.cluster.time().freeze(Duration.ofSeconds(2));
		Duration more = this.cluster.until("dead", Duration.ofSeconds(20),
				() -> node.sees(this.peer, MemberStatus.DEAD));
		assertThat(more).isGreaterThanOrEqualTo(Duration.ofMillis(2900));
	}

	@Test
	void aPauseIsReportedOnce() {
		VirtualNode node = probing(PAUSE_AWARE);
		answerAfterAPauseOf(Duration.ofSeconds(8));
		assertThat(node.environment().counts().pauses()).hasSize(1)
			.allMatch((pause) -> pause.compareTo(Duration.ofSeconds(6)) > 0);
	}

	@Test
	void unresponsiveMemberIsStillSuspected() {
		VirtualNode node = probing(PAUSE_AWARE);
		this.cluster.time().freeze(Duration.ofSeconds(2));
		this.cluster.until("suspect", Duration.ofSeconds(6), () -> node.sees(this.peer, MemberStatus.SUSPECT));
	}

	@ParameterizedTest
	@EnumSource(names = { "PAUSE_AWARENESS", "FORGETTING" })
	void pauseIsLoggedOnce(MembershipExtension extension) {
		probing(MembershipOptions.REFERENCE.toBuilder().extensions(Set.of(extension)).build());
		List<String> lines = this.log.messagesDuring(() -> answerAfterAPauseOf(Duration.ofSeconds(20)));
		assertThat(lines).singleElement()
			.asString()
			.matches("This process was paused for (19\\.\\d|20\\.0) s\\. Other members .* a blocked log appender .*");
	}

	@Test
	void repeatedPausesAreLoggedOncePerMinute() {
		probing(PAUSE_AWARE);
		List<String> lines = this.log.messagesDuring(() -> {
			for (int i = 0; i < 25; i++) {
				answerAfterAPauseOf(Duration.ofSeconds(3));
			}
		});
		assertThat(lines).hasSizeBetween(3, 4);
	}

	@Test
	void longerPauseIsLoggedAgain() {
		probing(PAUSE_AWARE);
		List<String> lines = this.log.messagesDuring(() -> {
			answerAfterAPauseOf(Duration.ofSeconds(3));
			answerAfterAPauseOf(Duration.ofSeconds(30));
		});
		assertThat(lines).hasSize(2);
	}

	@Test
	void shortPauseIsNotLogged() {
		probing(PAUSE_AWARE);
		assertThat(this.log.messagesDuring(() -> answerAfterAPauseOf(Duration.ofMillis(900)))).isEmpty();
	}

	/** The monotonic clock does not advance while the machine is suspended. */
	@Test
	void aMachineThatWasSuspendedGivesSuspectsMoreTime() {
		VirtualNode node = this.cluster.node(1, PAUSE_AWARE).begin(this.peer);
		this.cluster.until("suspect", Duration.ofSeconds(5), () -> node.sees(this.peer, MemberStatus.SUSPECT));
		List<String> lines = this.log.messagesDuring(() -> {
			node.environment().setClockAhead(Duration.ofMinutes(5));
			Duration more = this.cluster.until("dead", Duration.ofSeconds(20),
					() -> node.sees(this.peer, MemberStatus.DEAD));
			assertThat(more).isGreaterThanOrEqualTo(Duration.ofMillis(5900));
		});
		assertThat(lines).singleElement().asString().startsWith("This machine was suspended for 300.0 s, or ");
		assertThat(node.environment().counts().pauses()).hasSize(1);
	}

	/** Returns a node whose probe of the peer is in flight. */
	private VirtualNode probing(MembershipOptions options) {
		VirtualNode node = this.cluster.node(1, options).begin(this.peer);
		this.cluster.until("a probe", Duration.ofSeconds(5), () -> !this.peer.received(Message.Ping.class).isEmpty());
		return node;
	}

	private void answerAfterAPauseOf(Duration pause) {
		Message.Ping ping = this.peer.received(Message.Ping.class).get(0);
		this.cluster.time().freeze(pause);
		this.peer.answering().ack(SwimTestData.uri(1), ping.data());
		this.cluster.advance(Duration.ofSeconds(5));
	}

}
