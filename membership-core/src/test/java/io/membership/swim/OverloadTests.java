package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.probe.Probe;
import io.membership.swim.probe.SameHostCrashProber;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node sends no additional packets to a cluster that is already slow, with
 * random seed 9.
 */
class OverloadTests {

	private static final Evidence RUMOR_EVIDENCE = Evidence.own(Evidence.Cause.RUMOR);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(9);

	private final VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS);

	private final ProtocolWiring parts = this.node.parts();

	private final List<FakePeer> peers = IntStream.range(2, 102).mapToObj(this.cluster::peer).toList();

	@Test
	void probesOfSuspectsOnTheSameHostAreLimited() {
		this.node.begin();
		MemberUri suspectingMember = MemberUri.of("elsewhere", 1);
		this.parts.table().apply(SwimTestData.rumor(suspectingMember, MemberStatus.ALIVE, 1), RUMOR_EVIDENCE);
		List<Rumor> sameHostMembers = IntStream.range(20_000, 20_100)
			.mapToObj((port) -> SwimTestData.rumor(MemberUri.of(this.node.uri().host(), port), MemberStatus.ALIVE, 1))
			.toList();
		sameHostMembers.forEach((known) -> this.parts.table().apply(known, RUMOR_EVIDENCE));
		RumorExtensionFields accusation = RumorExtensionFields.ofSuspicion(List.of(suspectingMember), List.of());
		sameHostMembers.forEach(
				(known) -> this.parts.table().apply(known.as(MemberStatus.SUSPECT).with(accusation), RUMOR_EVIDENCE));
		this.cluster.advance(Duration.ofMillis(1));
		assertThat(this.parts.probes().count(Probe.Trigger.SAME_HOST))
			.isEqualTo(SameHostCrashProber.MAX_REFUSAL_PROBES);
	}

	@Test
	void lateAcksDoNotTriggerExtraProbes() {
		this.peers.forEach(FakePeer::answering);
		this.node.begin(this.peers.toArray(FakePeer[]::new));
		this.cluster.setLatency(Duration.ofMillis(350), Duration.ofMillis(350));
		this.cluster.advance(Duration.ofMillis(2900));
		this.peers.forEach(FakePeer::stopAnswering);
		this.cluster.advance(Duration.ofSeconds(2));
		assertThat(this.parts.probes().count(Probe.Trigger.EXPEDITED)).isZero();
		this.cluster.until("an extra probe", Duration.ofSeconds(5),
				() -> this.parts.probes().count(Probe.Trigger.EXPEDITED) > 0);
	}

}
