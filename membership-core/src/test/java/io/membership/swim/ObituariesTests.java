package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Obituaries}, with seed 5.
 */
class ObituariesTests {

	private static final Duration A_ROUND = Duration.ofMillis(50);

	private static final int MANY = 60;

	private final VirtualMesh mesh = new VirtualMesh(5);

	private final VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS);

	private final Parts parts = this.node.parts();

	private final List<FakePeer> peers = IntStream.range(2, 12).mapToObj(this.mesh::peer).toList();

	@Test
	void eachDeathIsSentOnceToTheNextMemberAndToTwoOthers() {
		begin(Ability.LIFELINES.bit());
		List<MemberUri> dead = die(MANY);
		assertThat(this.peers).filteredOn((peer) -> !deathsTold(peer).isEmpty())
			.hasSize(3)
			.contains(next())
			.allSatisfy((peer) -> assertThat(deathsTold(peer)).isEqualTo(dead));
	}

	@Test
	void deadRecipientIsReplacedByOneThatReceivesAllDeaths() {
		begin(Ability.LIFELINES.bit());
		List<MemberUri> dead = new ArrayList<>(die(5));
		dead.add(next().uri());
		spread(witnessed(next().uri()));
		this.mesh.advance(A_ROUND);
		assertThat(deathsTold(next())).isEqualTo(dead);
	}

	@Test
	void fewDeathsAreGossipedAfterTheBroadcast() {
		begin(Ability.LIFELINES.bit());
		assertThat(gossipedOf(die(MANY))).hasSize(4);
	}

	@Test
	void allDeathsAreGossipedIfRecipientsDoNotBroadcast() {
		begin(0);
		assertThat(gossipedOf(die(MANY))).hasSize(MANY);
	}

	@Test
	void refutedDeathIsNotGossiped() {
		begin(Ability.LIFELINES.bit());
		List<MemberUri> dead = die(2);
		spread(Samples.rumor(dead.get(0), MemberStatus.ALIVE, 3));
		assertThat(gossipedOf(dead)).containsExactly(dead.get(1));
	}

	@Test
	void deathOfARefutingRemovedOrStaleMemberIsNotBroadcast() {
		begin(Ability.LIFELINES.bit());
		List<MemberUri> dead = IntStream.range(100, 105).mapToObj(Samples::uri).toList();
		dead.forEach((member) -> spread(witnessed(member)));
		spread(Samples.rumor(dead.get(0), MemberStatus.ALIVE, 3));
		this.node.protocol().removeMember(dead.get(1));
		this.node.protocol().removeMember(dead.get(2));
		this.node.protocol().addMember(dead.get(2));
		this.parts.table().note(dead.get(3), (notes) -> notes.setStale(true));
		this.mesh.advance(A_ROUND);
		assertThat(told(next())).filteredOn(Rumor::isGone).extracting(Rumor::uri).containsExactly(dead.get(4));
		assertThat(gossipedOf(dead)).containsExactly(dead.get(4));
	}

	@Test
	void withExtensionsOffDeathsAreOnlyPiggybackedAndNameNoWitnesses() {
		begin(Ability.LIFELINES.bit());
		List<MemberUri> dead = IntStream.range(100, 106).mapToObj(Samples::uri).toList();
		dead.forEach((member) -> spread(witnessed(member)));
		this.node.protocol().setOptions(MembershipOptions.REFERENCE);
		assertThat(gossipedOf(dead)).isEqualTo(dead);
		assertThat(this.parts.dissemination().matching(Obituaries::isOne)).isEmpty();
		assertThat(next().received(Message.Leave.class)).isEmpty();
	}

	@Test
	void slowGossipDoesNotEndTheBroadcastEarly() {
		begin(Ability.LIFELINES.bit());
		this.node.protocol()
			.setOptions(MembershipOptions.DEFAULTS.toBuilder().gossipPeriod(Duration.ofSeconds(20)).build());
		die(1);
		List<MemberUri> dead = die(MANY);
		this.mesh.advance(Duration.ofSeconds(3));
		assertThat(deathsTold(next())).containsAll(dead);
	}

	@Test
	void anyAckClearsTheBrokenLifelineFlag() {
		begin(Ability.LIFELINES.bit());
		MemberUri member = next().uri();
		this.parts.table().note(member, (notes) -> notes.setSevered(true));
		this.node.protocol().greet(member);
		this.mesh.advance(A_ROUND);
		assertThat(this.parts.table().notes(member).isSevered()).isFalse();
	}

	@Test
	void witnessesOfAKnownDeathAreForwardedOnce() {
		begin(Ability.LIFELINES.bit());
		MemberUri dead = Samples.uri(100);
		spread(Samples.rumor(dead, MemberStatus.DEAD, 2));
		spread(witnessed(dead));
		spread(witnessed(dead));
		this.mesh.advance(A_ROUND);
		assertThat(told(next())).singleElement().matches(Obituaries::isOne);
	}

	@Test
	void deathBySuspicionIsBroadcastIfALifelineBroke() {
		assertThat(isFloodedAfterABrokenLine(false)).isTrue();
	}

	@Test
	void deathBySuspicionIsNotBroadcastIfTheMemberAnsweredSince() {
		assertThat(isFloodedAfterABrokenLine(true)).isFalse();
	}

	private boolean isFloodedAfterABrokenLine(boolean answers) {
		begin(Ability.LIFELINES.bit());
		FakePeer target = this.peers.get(0);
		if (!answers) {
			target.silent();
		}
		this.parts.detector().severed(target.uri(), null);
		this.mesh.advance(A_ROUND);
		spread(Samples.rumor(target.uri(), MemberStatus.SUSPECT, 2)
			.with(Supplement.ofAccusers(List.of(this.peers.get(2).uri()), List.of(this.peers.get(1).uri()))));
		this.parts.reporter().declareDead(target.uri());
		return this.parts.dissemination().isBroadcastingDeaths();
	}

	private void begin(int abilities) {
		this.peers.forEach((peer) -> peer.announcing(Ability.GOSSIP.bit() | abilities).answering());
		this.node.begin(this.peers.toArray(FakePeer[]::new));
		this.peers.forEach((peer) -> peer.tell(this.node.uri(), peer.alive(2).withBootId(1)));
		this.mesh.advance(Duration.ofMillis(5500));
		this.parts.abilities().acceptsLifelines(true);
		this.peers.forEach(FakePeer::forget);
	}

	private List<MemberUri> die(int count) {
		List<MemberUri> dead = IntStream.range(100, 100 + count).mapToObj(Samples::uri).toList();
		dead.forEach((member) -> spread(witnessed(member)));
		this.mesh.advance(A_ROUND);
		return dead;
	}

	private Rumor witnessed(MemberUri member) {
		return Samples.rumor(member, MemberStatus.DEAD, 2)
			.with(Supplement.ofAccusers(List.of(), List.of(this.node.uri(), this.peers.get(1).uri())));
	}

	private void spread(Rumor rumor) {
		this.parts.rumors().spread(rumor, Evidence.own(Evidence.Cause.REFUSED));
	}

	private List<MemberUri> gossipedOf(List<MemberUri> dead) {
		this.mesh.until("the end of the broadcast", Duration.ofSeconds(2),
				() -> !this.parts.dissemination().isBroadcastingDeaths());
		return dead.stream().filter((member) -> {
			Dissemination.Pending pending = this.parts.dissemination().about(member);
			return pending != null && pending.rumor().isGone();
		}).toList();
	}

	private FakePeer next() {
		MemberUri next = this.parts.table().ring().from(this.node.uri(), 1).findFirst().orElseThrow();
		return this.peers.stream().filter((peer) -> peer.uri().equals(next)).findFirst().orElseThrow();
	}

	private static List<MemberUri> deathsTold(FakePeer peer) {
		return Samples.urisOf(told(peer));
	}

	private static List<Rumor> told(FakePeer peer) {
		return peer.received(Message.Gossip.class).stream().flatMap((gossip) -> gossip.rumors().stream()).toList();
	}

}
