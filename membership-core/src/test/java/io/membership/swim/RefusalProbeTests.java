package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the second ping to an unresponsive member, and the handling of a refusal (ICMP
 * port unreachable).
 */
class RefusalProbeTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.REFUSAL_PROBE))
		.build();

	private static final Duration PERIOD = OPTIONS.protocolPeriod();

	private static final Duration WAY = Duration.ofNanos(200_000);

	private final VirtualMesh mesh = new VirtualMesh(61);

	private final VirtualNode node = this.mesh.node(1, OPTIONS);

	private final FakePeer target = this.mesh.peer(2);

	private final FakePeer helper = this.mesh.peer(3).answering();

	@Test
	void unresponsiveMemberIsPingedAgain() {
		Message.Ping ping = firstPing();
		Duration repeated = this.mesh.until("it is repeated", PERIOD, () -> pings() == 2);
		assertThat(repeated).isEqualTo(OPTIONS.ackTimeout());
		assertThat(this.target.last(Message.Ping.class).data()).isEqualTo(ping.data());
	}

	@Test
	void theSecondPingCarriesWhatTheMemberNeedsToRefute() {
		firstPing();
		this.mesh.until("it is repeated", PERIOD, () -> pings() == 2);
		assertThat(this.target.last(Message.Ping.class).rumors()).extracting(Rumor::uri)
			.containsExactly(this.target.uri(), this.node.uri());
	}

	@Test
	void indirectProbesFollowHalfAnAckTimeoutLater() {
		firstPing();
		Duration asked = this.mesh.until("an indirect probe is requested", PERIOD, this::isHelperAsked);
		assertThat(asked).isEqualTo(Duration.ofMillis(300));
	}

	@Test
	void ackForTheSecondPingPreventsIndirectProbes() {
		firstPing();
		this.mesh.until("it is repeated", PERIOD, () -> pings() == 2);
		this.target.ack(this.node.uri(), this.target.last(Message.Ping.class).data());
		this.mesh.advance(Duration.ofMillis(700));
		assertThat(isHelperAsked()).isFalse();
		assertThat(this.node.environment().counts().probed()).last().isEqualTo(ProbeOutcome.DIRECT);
		assertThat(this.node.member(this.target.uri()).roundTripTime()).isNull();
	}

	@Test
	void refusalTriggersIndirectProbesImmediately() {
		crash();
		Message.Ping request = untilHelperIsAsked();
		assertThat(this.mesh.time().micros() - request.data().sentAt())
			.isEqualTo(OPTIONS.ackTimeout().plus(WAY.multipliedBy(3)).toNanos() / 1000);
	}

	@Test
	void refusalWithoutIndirectProbersCausesImmediateSuspicion() {
		this.node.begin(this.target);
		this.mesh.refuse(this.target);
		this.mesh.until("suspect", PERIOD.multipliedBy(3), () -> this.node.sees(this.target, MemberStatus.SUSPECT));
		assertThat(this.mesh.time().elapsed().minus(WAY.multipliedBy(2)).toMillis() % 1000).isEqualTo(200);
		assertThat(evidence())
			.isEqualTo(Evidence.ofProbe(Cause.REFUSED, 0, 0, 0)
				.accusedBy(List.of(this.node.uri()), List.of(this.node.uri())))
			.hasToString("no ack, port unreachable, no indirect prober available, suspected by m1:3301 (refused)");
	}

	@Test
	void singleRefusalStillWaitsForIndirectProbes() {
		crash();
		Message.Ping request = untilHelperIsAsked();
		this.helper.ack(this.node.uri(), request.data().answered(this.mesh.time().micros()));
		this.mesh.advance(PERIOD);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void evidenceOfAFailedProbeIncludesTheRefusal() {
		crash();
		this.mesh.until("suspect", PERIOD.multipliedBy(4), () -> this.node.sees(this.target, MemberStatus.SUSPECT));
		assertThat(evidence())
			.isEqualTo(Evidence.ofProbe(Cause.REFUSED, 1, 0, 0)
				.accusedBy(List.of(this.node.uri()), List.of(this.node.uri())))
			.hasToString("no ack, port unreachable, 1 indirect probe failed, suspected by m1:3301 (refused)");
	}

	/**
	 * A stale NAT mapping for the node's usual source port may still lead to a process
	 * that was replaced.
	 */
	@Test
	void deadMembersAreAlsoPingedFromAnotherPort() {
		this.node.begin(this.target, this.helper);
		this.helper.tellOfLoss(this.node.uri(), this.target.rumor(MemberStatus.DEAD, 1));
		this.mesh.advance(WAY);
		this.target.forget();
		this.mesh.advance(Duration.ofSeconds(29));
		Map<Long, Long> pings = this.target.received(Message.Ping.class)
			.stream()
			.collect(Collectors.groupingBy((ping) -> ping.data().sentAt(), Collectors.counting()));
		assertThat(pings).isNotEmpty().allSatisfy((probe, times) -> assertThat(times).isEqualTo(2));
	}

	/** The first ACK may have gone to a process that was replaced. */
	@Test
	void repeatedPingIsAlsoAnsweredFromAnotherPort() {
		this.node.begin(this.target.answering());
		this.mesh.advance(WAY.multipliedBy(3));
		ProbeData ping = ProbeData.of(this.target.uri(), this.node.uri(), 7);
		assertThat(List.of(answers(ping), answers(ping), answers(ProbeData.of(ping.source(), ping.target(), 8))))
			.containsExactly(1, 2, 1);
	}

	private int answers(ProbeData ping) {
		this.target.forget();
		this.target.send(this.node.uri(), new Message.Ping(this.target.uri(), ping, List.of()));
		this.mesh.advance(WAY.multipliedBy(3));
		return this.target.received(Message.Ack.class).size();
	}

	@Test
	void aNodeThatDoesNotReachItselfPingsItselfOnce() {
		assertThat(datagramsOfOneThatDoesNotReachItself(OPTIONS))
			.isEqualTo(datagramsOfOneThatDoesNotReachItself(VirtualMesh.BARELY_EXTENDED));
	}

	private static int datagramsOfOneThatDoesNotReachItself(MembershipOptions options) {
		VirtualMesh lonely = new VirtualMesh(62);
		VirtualNode node = lonely.node(1, options);
		lonely.cut(node.uri(), node.uri());
		node.begin();
		lonely.advance(PERIOD.multipliedBy(5));
		assertThat(node.statusOf(node)).isEqualTo(MemberStatus.ALIVE);
		return lonely.datagrams();
	}

	@Test
	void withoutTheExtensionThereIsNoSecondPing() {
		this.node.begin(this.target, this.helper);
		this.node.protocol().setOptions(MembershipOptions.REFERENCE);
		this.mesh.advance(PERIOD.multipliedBy(3).minusMillis(1));
		assertThat(this.target.received(Message.Ping.class)).isNotEmpty()
			.extracting((ping) -> ping.data().sentAt())
			.doesNotHaveDuplicates();
	}

	@ParameterizedTest
	@CsvSource({ "200, 1000, 100", "100, 1000, 50", "500, 1000, 250", "800, 1000, 100", "1000, 1000, 0",
			"1200, 1000, 0" })
	void secondPingLeavesTimeForIndirectProbes(int ackTimeout, int period, int patience) {
		assertThat(Paths.patience(Duration.ofMillis(ackTimeout), Duration.ofMillis(period))).hasMillis(patience);
	}

	/** Returns the first PING that the target receives. */
	private Message.Ping firstPing() {
		this.node.begin(this.target, this.helper);
		this.mesh.until("the target is probed", PERIOD.multipliedBy(4), () -> pings() == 1);
		return this.target.last(Message.Ping.class);
	}

	/** Starts the node and simulates a crash of the target's process. */
	private void crash() {
		this.node.begin(this.target, this.helper);
		this.mesh.refuse(this.target);
	}

	private Message.Ping untilHelperIsAsked() {
		this.mesh.until("an indirect probe is requested", PERIOD.multipliedBy(4), this::isHelperAsked);
		return requests().get(0);
	}

	private boolean isHelperAsked() {
		return !requests().isEmpty();
	}

	/** Returns the PINGs that the indirect prober is asked to forward to the target. */
	private List<Message.Ping> requests() {
		return this.helper.received(Message.Ping.class)
			.stream()
			.filter((ping) -> this.target.uri().equals(ping.data().target()))
			.toList();
	}

	private int pings() {
		return this.target.received(Message.Ping.class).size();
	}

	private Evidence evidence() {
		return this.node.events()
			.stream()
			.filter((event) -> event instanceof MemberStatusChangedEvent
					&& event.member().uri().equals(this.target.uri()))
			.reduce((first, second) -> second)
			.orElseThrow()
			.evidence();
	}

}
