package io.membership.swim.probe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.events.EventBroadcaster;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.SwimProtocol;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.SendResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link InflightProbes} matches ACKs to probes.
 */
class InflightProbesTests {

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final SwimProtocol protocol = new SwimProtocol(this.environment, MembershipOptions.REFERENCE, uri(1),
			EventBroadcaster::new);

	private final InflightProbes probes = ProtocolFixture.probesOf(this.protocol);

	private final List<ProbeResult> results = new ArrayList<>();

	@BeforeEach
	void addLocalMember() {
		this.protocol.appear(1, this.environment.format().emptyPayload());
	}

	@Test
	void ackIsMatchedByTargetAndTimestamp() {
		PendingPing probe = createPing(uri(2));
		assertThat(this.probes.findByData(probe.data().withAnsweredAt(7))).isSameAs(probe);
	}

	@Test
	void ackForAnotherTargetIsNotMatched() {
		PendingPing probe = createPing(uri(2));
		assertThat(this.probes.findByData(ProbeData.of(uri(1), uri(3), probe.data().sentAt()))).isNull();
	}

	@Test
	void ackWithAnotherTimestampIsNotMatched() {
		PendingPing probe = createPing(uri(2));
		assertThat(this.probes.findByData(ProbeData.of(uri(1), uri(2), probe.data().sentAt() + 1))).isNull();
	}

	@Test
	void ackWithoutATimestampIsNotMatched() {
		createPing(uri(2));
		ProbeData data = new ProbeData(uri(1), uri(2), ProbeData.UNKNOWN, ProbeData.UNKNOWN, Map.of());
		assertThat(this.probes.findByData(data)).isNull();
	}

	@Test
	void timeoutIsCanceledWhenTheProbeEnds() {
		Probe probe = startProbe(Probe.Trigger.EXPEDITED);
		assertThat(this.results).isEmpty();
		answer(probe);
		this.environment.time().advance(Duration.ofSeconds(5));
		assertThat(this.results).hasSize(1);
		assertThat(this.environment.recheckedAddresses()).isEmpty();
	}

	@Test
	void simultaneousProbesHaveDistinctTimestamps() {
		PendingPing one = createPing(uri(2));
		PendingPing other = createPing(uri(2));
		assertThat(other.data().sentAt()).isGreaterThan(one.data().sentAt());
	}

	@Test
	void timestampsGrowWhenTheWallClockIsSetBack() {
		PendingPing one = createPing(uri(2));
		this.environment.setClockAhead(Duration.ofHours(-1));
		PendingPing other = createPing(uri(2));
		assertThat(other.data().sentAt()).isGreaterThan(one.data().sentAt());
	}

	@Test
	void theElapsedTimeDoesNotDependOnTheWallClock() {
		PendingPing probe = createPing(uri(2));
		this.environment.setClockAhead(Duration.ofHours(-1));
		this.environment.time().advance(Duration.ofMillis(7));
		answer(probe);
		assertThat(this.results).containsExactly(new ProbeResult.Alive(Duration.ofMillis(7)));
	}

	@Test
	void anAnswerCountsOnce() {
		PendingPing probe = requestPing(uri(2));
		answer(probe);
		this.probes.close(probe);
		assertThat(this.environment.counts().probed()).containsExactly(ProbeOutcome.DIRECT);
	}

	@Test
	void ackAfterAnIndirectProbeRequestCountsAsIndirect() {
		Probe probe = this.probes.createProbe(Probe.Trigger.PERIODIC, uri(2));
		probe.indirect().addProber(uri(3), false, 0);
		answer(probe);
		assertThat(this.environment.counts().probed()).containsExactly(ProbeOutcome.INDIRECT);
	}

	@Test
	void finishedProbeIsRemoved() {
		PendingPing probe = createPing(uri(2));
		this.probes.close(probe);
		assertThat(this.probes.findByData(probe.data())).isNull();
	}

	@Test
	void shortAckIsMatchedBySequenceNumber() {
		PendingPing probe = createPing(uri(2));
		int number = this.probes.assignSequence(probe);
		assertThat(this.probes.findBySequence(number)).isSameAs(probe);
		assertThat(this.probes.findBySequence((number + 1) % 65536)).isNull();
		assertThat(this.probes.findBySequence(number + (1L << 32))).isNull();
		answer(probe);
		assertThat(this.probes.findBySequence(number)).isNull();
	}

	@Test
	void sequenceNumbersWrapAroundAndSkipInflightProbes() {
		PendingPing first = createPing(uri(2));
		int inFlight = this.probes.assignSequence(first);
		Set<Integer> numbers = new HashSet<>();
		for (int i = 0; i < 65535; i++) {
			PendingPing probe = createPing(uri(2));
			numbers.add(this.probes.assignSequence(probe));
			answer(probe);
		}
		assertThat(numbers).hasSize(65535).doesNotContain(inFlight).allMatch((number) -> number >= 0 && number < 65536);
		assertThat(this.probes.assignSequence(createPing(uri(2)))).isNotEqualTo(inFlight);
	}

	@Test
	void abandoningEndsAllProbes() {
		createPing(uri(2));
		createPing(uri(3));
		this.probes.cancelAll();
		assertThat(this.results).containsExactly(new ProbeResult.NoResponse(), new ProbeResult.NoResponse());
	}

	@Test
	void sendFailureReportsItsReason() {
		createPing(uri(2));
		this.protocol.undeliverable(uri(2), SendResult.UNRESOLVABLE);
		assertThat(this.results).containsExactly(new ProbeResult.NotSent("the host name does not resolve"));
	}

	/**
	 * Probes of dead members always fail. If they were counted, one dead member among
	 * five would show as a failure rate of 20% for as long as it is listed.
	 */
	@Test
	void onlyFailedProbesOfLiveMembersAreCounted() {
		MemberUri dead = null;
		int number = 10;
		for (MemberStatus status : MemberStatus.values()) {
			MemberUri member = uri(number++);
			this.protocol.remember(List.of(rumor(member, status, 1)));
			this.probes.close(requestPing(member));
			dead = (status == MemberStatus.DEAD) ? member : dead;
		}
		assertThat(this.environment.counts().probed()).containsExactly(ProbeOutcome.FAILED, ProbeOutcome.FAILED);
		answer(requestPing(dead));
		assertThat(this.environment.counts().probed()).hasSize(3).endsWith(ProbeOutcome.DIRECT);
	}

	@ParameterizedTest
	@EnumSource(Probe.Trigger.class)
	void eachProbeAsksIndirectProbersAndEndsOnce(Probe.Trigger trigger) {
		this.protocol.remember(List.of(SwimTestData.alive(2), SwimTestData.alive(3)));
		Probe probe = startProbe(trigger);
		this.environment.time().advance(this.protocol.options().protocolPeriod());
		assertThat(probe.indirect().count()).isEqualTo(1);
		assertThat(probe.isCompleted()).as("ends by itself").isEqualTo(trigger != Probe.Trigger.PERIODIC);
		this.probes.timeOut(probe);
		answer(probe);
		assertThat(this.results).containsExactly(new ProbeResult.NoResponse());
	}

	private Probe startProbe(Probe.Trigger trigger) {
		Probe probe = this.probes.createProbe(trigger, uri(2), rumor(uri(2), MemberStatus.DEAD, 1), null);
		probe.whenEnded(this.results::add);
		ProtocolFixture.detectorOf(this.protocol).ping(probe);
		return probe;
	}

	private PendingPing createPing(MemberUri target) {
		PendingPing ping = this.probes.createPing(target, MembershipOptions.REFERENCE.ackTimeout(), false);
		ping.whenEnded(this.results::add);
		return ping;
	}

	private PendingPing requestPing(MemberUri target) {
		ProtocolFixture.pingerOf(this.protocol).ping(target, this.results::add);
		return this.probes.pendingFor(target).get(0);
	}

	private void answer(PendingPing probe) {
		this.protocol.messageReceiver().receive(new Message.Ack(probe.target(), probe.data(), List.of()));
	}

}
