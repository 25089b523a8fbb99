package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node adds no load to a cluster that is already slow, with seed 9.
 */
class OverloadTests {

	private static final Evidence HEARSAY = Evidence.own(Evidence.Cause.RUMOR);

	private final VirtualMesh mesh = new VirtualMesh(9);

	private final VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS);

	private final Parts parts = this.node.parts();

	private final List<FakePeer> peers = IntStream.range(2, 102).mapToObj(this.mesh::peer).toList();

	@Test
	void probesOfSuspectsOnTheSameHostAreLimited() {
		this.node.begin();
		MemberUri accuser = MemberUri.of("elsewhere", 1);
		this.parts.table().adopt(Samples.rumor(accuser, MemberStatus.ALIVE, 1), HEARSAY);
		List<Rumor> neighbours = IntStream.range(20_000, 20_100)
			.mapToObj((port) -> Samples.rumor(MemberUri.of(this.node.uri().host(), port), MemberStatus.ALIVE, 1))
			.toList();
		neighbours.forEach((known) -> this.parts.table().adopt(known, HEARSAY));
		Supplement accusation = Supplement.ofAccusers(List.of(accuser), List.of());
		neighbours
			.forEach((known) -> this.parts.table().adopt(known.as(MemberStatus.SUSPECT).with(accusation), HEARSAY));
		this.mesh.advance(Duration.ofMillis(1));
		assertThat(this.parts.probes().count(Probe.Reason.NEIGHBOUR)).isEqualTo(Neighbours.MOST_KNOCKS);
	}

	@Test
	void gossipValidatesNoMoreAddressesWhileValidationsArePending() {
		this.node.begin(this.peers.subList(0, 3).toArray(FakePeer[]::new));
		List<FakePeer> unheard = this.peers.subList(3, 100);
		unheard.forEach((peer) -> this.parts.rumors().spread(peer.alive(1), HEARSAY));
		this.mesh.advance(Duration.ofMillis(900));
		assertThat(unheard).filteredOn((peer) -> !peer.received(Message.Ping.class).isEmpty()).hasSizeBetween(1, 3);
	}

	@Test
	void lateAcksDoNotTriggerExtraProbes() {
		this.peers.forEach(FakePeer::answering);
		this.node.begin(this.peers.toArray(FakePeer[]::new));
		this.mesh.setLatency(Duration.ofMillis(350), Duration.ofMillis(350));
		this.mesh.advance(Duration.ofMillis(2900));
		this.peers.forEach(FakePeer::silent);
		this.mesh.advance(Duration.ofSeconds(2));
		assertThat(this.parts.probes().count(Probe.Reason.HASTE)).isZero();
		this.mesh.until("an extra probe", Duration.ofSeconds(5),
				() -> this.parts.probes().count(Probe.Reason.HASTE) > 0);
	}

}
