package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.gossip.RumorDisseminator;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the broadcast of crash reports, with random seed 5.
 */
class CrashReportBroadcastTests {

	private static final Duration ROUND = Duration.ofMillis(50);

	private static final int MANY = 60;

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(5);

	private final VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS);

	private final ProtocolWiring parts = this.node.parts();

	private final List<FakePeer> peers = IntStream.range(2, 12).mapToObj(this.cluster::peer).toList();

	@Test
	void eachDeathIsSentOnceToTheNextMemberAndToTwoOthers() {
		begin();
		List<MemberUri> dead = declareDead(MANY);
		assertThat(this.peers).filteredOn((peer) -> !deathsSentTo(peer).isEmpty())
			.hasSize(3)
			.contains(next())
			.allSatisfy((peer) -> assertThat(deathsSentTo(peer)).isEqualTo(dead));
	}

	@Test
	void deadRecipientIsReplacedByOneThatReceivesAllDeaths() {
		begin();
		List<MemberUri> dead = new ArrayList<>(declareDead(5));
		dead.add(next().uri());
		spread(witnessed(next().uri()));
		this.cluster.advance(ROUND);
		assertThat(deathsSentTo(next())).isEqualTo(dead);
	}

	@Test
	void refutedDeathIsNotGossiped() {
		begin();
		List<MemberUri> dead = declareDead(2);
		spread(SwimTestData.rumor(dead.get(0), MemberStatus.ALIVE, 3));
		assertThat(gossipedOf(dead)).containsExactly(dead.get(1));
	}

	/** Needs a seed with which no ordinary gossip round picks the successor. */
	@Test
	void deathOfARefutingRemovedOrStaleMemberIsNotBroadcast() {
		begin();
		List<MemberUri> dead = IntStream.range(100, 105).mapToObj(SwimTestData::uri).toList();
		dead.forEach((member) -> spread(witnessed(member)));
		spread(SwimTestData.rumor(dead.get(0), MemberStatus.ALIVE, 3));
		this.node.protocol().removeMember(dead.get(1));
		this.node.protocol().removeMember(dead.get(2));
		this.node.protocol().addMember(dead.get(2));
		this.parts.table().updateFlags(dead.get(3), (notes) -> notes.setStale(true));
		this.cluster.advance(ROUND);
		assertThat(rumorsSentTo(next())).filteredOn(Rumor::isGone).extracting(Rumor::uri).containsExactly(dead.get(4));
		assertThat(gossipedOf(dead)).contains(dead.get(4)).doesNotContainAnyElementsOf(dead.subList(0, 3));
	}

	@Test
	void withExtensionsOffDeathsAreOnlyPiggybackedAndNameNoWitnesses() {
		begin();
		List<MemberUri> dead = IntStream.range(100, 106).mapToObj(SwimTestData::uri).toList();
		dead.forEach((member) -> spread(witnessed(member)));
		this.node.protocol().setOptions(MembershipOptions.REFERENCE);
		assertThat(gossipedOf(dead)).isEqualTo(dead);
		this.cluster.advance(ROUND);
		assertThat(this.parts.disseminator().matching(Rumor::isCrashReport)).isEmpty();
		assertThat(next().received(Message.Leave.class)).isEmpty();
	}

	@Test
	void slowGossipDoesNotEndTheBroadcastEarly() {
		begin();
		this.node.protocol()
			.setOptions(MembershipOptions.DEFAULTS.toBuilder().gossipPeriod(Duration.ofSeconds(20)).build());
		declareDead(1);
		List<MemberUri> dead = declareDead(MANY);
		this.cluster.advance(Duration.ofSeconds(3));
		assertThat(deathsSentTo(next())).containsAll(dead);
	}

	@Test
	void anyAckClearsTheBrokenLifelineFlag() {
		begin();
		MemberUri member = next().uri();
		this.parts.table().updateFlags(member, (notes) -> notes.setLifelineBroken(true));
		this.node.protocol().contact(member);
		this.cluster.advance(ROUND);
		assertThat(this.parts.table().flags(member).isLifelineBroken()).isFalse();
	}

	@Test
	void witnessesOfAKnownDeathAreForwardedOnce() {
		begin();
		MemberUri dead = SwimTestData.uri(100);
		spread(SwimTestData.rumor(dead, MemberStatus.DEAD, 2));
		spread(witnessed(dead));
		spread(witnessed(dead));
		this.cluster.advance(ROUND);
		assertThat(rumorsSentTo(next())).singleElement().matches(Rumor::isCrashReport);
	}

	@Test
	void deathBySuspicionIsBroadcastIfALifelineBroke() {
		assertThat(isBroadcastAfterABrokenLifeline(false)).isTrue();
	}

	@Test
	void deathBySuspicionIsNotBroadcastIfTheMemberAnsweredSince() {
		assertThat(isBroadcastAfterABrokenLifeline(true)).isFalse();
	}

	private boolean isBroadcastAfterABrokenLifeline(boolean answers) {
		begin();
		FakePeer target = this.peers.get(0);
		if (!answers) {
			target.stopAnswering();
		}
		this.parts.triggers().onLifelineBroken(target.uri(), null);
		this.cluster.advance(ROUND);
		spread(SwimTestData.rumor(target.uri(), MemberStatus.SUSPECT, 2)
			.with(RumorExtensionFields.ofSuspicion(List.of(this.peers.get(2).uri()),
					List.of(this.peers.get(1).uri()))));
		this.parts.reporter().declareDead(target.uri());
		return this.parts.disseminator().isBroadcastingDeaths();
	}

	private void begin() {
		this.peers.forEach((peer) -> peer.announcing(Capability.GOSSIP.bit() | Capability.LIFELINES.bit()).answering());
		this.node.begin(this.peers.toArray(FakePeer[]::new));
		this.peers.forEach((peer) -> peer.gossip(this.node.uri(), peer.alive(2).withBootId(1)));
		this.cluster.advance(Duration.ofMillis(5500));
		this.parts.capabilities().acceptsLifelines(true);
		this.peers.forEach(FakePeer::clearReceived);
	}

	private List<MemberUri> declareDead(int count) {
		List<MemberUri> dead = IntStream.range(100, 100 + count).mapToObj(SwimTestData::uri).toList();
		dead.forEach((member) -> spread(witnessed(member)));
		this.cluster.advance(ROUND);
		return dead;
	}

	private Rumor witnessed(MemberUri member) {
		return SwimTestData.rumor(member, MemberStatus.DEAD, 2)
			.with(RumorExtensionFields.ofSuspicion(List.of(), List.of(this.node.uri(), this.peers.get(1).uri())));
	}

	private void spread(Rumor rumor) {
		this.parts.gossip().applyAndGossip(rumor, Evidence.own(Evidence.Cause.REFUSED));
	}

	/** Returns the members whose death is queued for gossip. */
	private List<MemberUri> gossipedOf(List<MemberUri> dead) {
		return dead.stream().filter((member) -> {
			RumorDisseminator.QueuedRumor pending = this.parts.disseminator().queuedRumorAbout(member);
			return pending != null && pending.rumor().isGone();
		}).toList();
	}

	private FakePeer next() {
		MemberUri next = this.parts.table().ring().walkFrom(this.node.uri(), 1).findFirst().orElseThrow();
		return this.peers.stream().filter((peer) -> peer.uri().equals(next)).findFirst().orElseThrow();
	}

	private static List<MemberUri> deathsSentTo(FakePeer peer) {
		return SwimTestData.urisOf(rumorsSentTo(peer));
	}

	private static List<Rumor> rumorsSentTo(FakePeer peer) {
		return peer.received(Message.Gossip.class).stream().flatMap((gossip) -> gossip.rumors().stream()).toList();
	}

}
