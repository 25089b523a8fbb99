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
		Probe probe = probe(uri(2));
		assertThat(this.probes.findByData(probe.data().withAnsweredAt(7))).isSameAs(probe);
	}

	@Test
	void ackForAnotherTargetIsNotMatched() {
		Probe probe = probe(uri(2));
		assertThat(this.probes.findByData(ProbeData.of(uri(1), uri(3), probe.data().sentAt()))).isNull();
	}

	@Test
	void ackWithAnotherTimestampIsNotMatched() {
		Probe probe = probe(uri(2));
		assertThat(this.probes.findByData(ProbeData.of(uri(1), uri(2), probe.data().sentAt() + 1))).isNull();
	}

	@Test
	void ackWithoutATimestampIsNotMatched() {
		probe(uri(2));
		ProbeData data = new ProbeData(uri(1), uri(2), ProbeData.UNKNOWN, ProbeData.UNKNOWN, Map.of());
		assertThat(this.probes.findByData(data)).isNull();
	}

	@Test
	void timeoutIsCanceledWhenTheProbeEnds() {
		Probe probe = this.probes.create(Probe.Reason.EXPEDITED, uri(2), (over, result) -> this.results.add(result));
		probe.start();
		assertThat(this.results).isEmpty();
		answer(probe);
		this.environment.time().advance(Duration.ofSeconds(5));
		assertThat(this.results).hasSize(1);
		assertThat(this.environment.recheckedAddresses()).isEmpty();
	}

	@Test
	void simultaneousProbesHaveDistinctTimestamps() {
		Probe one = probe(uri(2));
		Probe other = probe(uri(2));
		assertThat(other.data().sentAt()).isGreaterThan(one.data().sentAt());
	}

	@Test
	void timestampsGrowWhenTheWallClockIsSetBack() {
		Probe one = probe(uri(2));
		this.environment.setClockAhead(Duration.ofHours(-1));
		Probe other = probe(uri(2));
		assertThat(other.data().sentAt()).isGreaterThan(one.data().sentAt());
	}

	@Test
	void theElapsedTimeDoesNotDependOnTheWallClock() {
		Probe probe = probe(uri(2));
		this.environment.setClockAhead(Duration.ofHours(-1));
		this.environment.time().advance(Duration.ofMillis(7));
		answer(probe);
		assertThat(this.results).containsExactly(new ProbeResult.Alive(Duration.ofMillis(7)));
	}

	@Test
	void anAnswerCountsOnce() {
		Probe probe = probe(uri(2));
		answer(probe);
		probe.close();
		assertThat(this.environment.counts().probed()).containsExactly(ProbeOutcome.DIRECT);
	}

	@Test
	void ackAfterAnIndirectProbeRequestCountsAsIndirect() {
		Probe probe = probe(uri(2));
		probe.indirect().addProber(uri(3), false, 0);
		answer(probe);
		assertThat(this.environment.counts().probed()).containsExactly(ProbeOutcome.INDIRECT);
	}

	@Test
	void finishedProbeIsRemoved() {
		Probe probe = probe(uri(2));
		probe.close();
		assertThat(this.probes.findByData(probe.data())).isNull();
	}

	@Test
	void shortAckIsMatchedBySequenceNumber() {
		Probe probe = probe(uri(2));
		int number = probe.assignSequence();
		assertThat(this.probes.findBySequence(number)).isSameAs(probe);
		assertThat(this.probes.findBySequence((number + 1) % 65536)).isNull();
		assertThat(this.probes.findBySequence(number + (1L << 32))).isNull();
		answer(probe);
		assertThat(this.probes.findBySequence(number)).isNull();
	}

	@Test
	void sequenceNumbersWrapAroundAndSkipInflightProbes() {
		Probe first = probe(uri(2));
		int inFlight = first.assignSequence();
		Set<Integer> numbers = new HashSet<>();
		for (int i = 0; i < 65535; i++) {
			Probe probe = probe(uri(2));
			numbers.add(probe.assignSequence());
			answer(probe);
		}
		assertThat(numbers).hasSize(65535).doesNotContain(inFlight).allMatch((number) -> number >= 0 && number < 65536);
		assertThat(probe(uri(2)).assignSequence()).isNotEqualTo(inFlight);
	}

	@Test
	void abandoningEndsAllProbes() {
		probe(uri(2));
		probe(uri(3));
		this.probes.cancelAll();
		assertThat(this.results).containsExactly(new ProbeResult.NoResponse(), new ProbeResult.NoResponse());
	}

	@Test
	void sendFailureReportsItsReason() {
		Probe probe = probe(uri(2));
		probe.onSendResult(SendResult.UNRESOLVABLE);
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
			probe(member).close();
			dead = (status == MemberStatus.DEAD) ? member : dead;
		}
		assertThat(this.environment.counts().probed()).containsExactly(ProbeOutcome.FAILED, ProbeOutcome.FAILED);
		answer(probe(dead));
		assertThat(this.environment.counts().probed()).hasSize(3).endsWith(ProbeOutcome.DIRECT);
	}

	@ParameterizedTest
	@EnumSource(Probe.Reason.class)
	void reasonDeterminesIndirectProbingAndEachProbeEndsOnce(Probe.Reason reason) {
		this.protocol.remember(List.of(SwimTestData.alive(2), SwimTestData.alive(3)));
		Probe probe = this.probes.create(reason, uri(2), (over, result) -> this.results.add(result));
		probe.withRumor(rumor(uri(2), MemberStatus.DEAD, 1)).start();
		this.environment.time().advance(this.protocol.options().protocolPeriod());
		assertThat(probe.indirect().count()).isEqualTo(reason.suspectsOnFailure() ? 1 : 0);
		assertThat(probe.isCompleted()).as("ends by itself").isEqualTo(reason != Probe.Reason.PERIODIC);
		probe.timeOut();
		answer(probe);
		assertThat(this.results).containsExactly(new ProbeResult.NoResponse());
	}

	private Probe probe(MemberUri target) {
		return this.probes.create(Probe.Reason.REQUESTED, target, (probe, result) -> this.results.add(result));
	}

	private void answer(Probe probe) {
		this.protocol.inbox().receive(new Message.Ack(probe.target(), probe.data(), List.of()));
	}

}
