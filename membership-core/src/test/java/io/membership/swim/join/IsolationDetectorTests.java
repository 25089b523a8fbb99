package io.membership.swim.join;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a node detects that no member answers it.
 */
class IsolationDetectorTests {

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(5);

	private final List<VirtualNode> nodes = new ArrayList<>();

	@RegisterExtension
	final CapturedLog log = new CapturedLog(IsolationDetector.class).atLevel(Level.INFO).onTestThread();

	@Test
	void isolationInALargeClusterIsDetectedBeforeAllMembersAreDeclaredDead() {
		begin(60, MembershipOptions.REFERENCE);
		VirtualNode one = this.nodes.get(7);
		cutOff(one);
		Duration noticed = this.cluster.until("the isolation is detected", Duration.ofSeconds(15),
				() -> isUnanswered(one));
		assertThat(noticed).isGreaterThan(Duration.ofSeconds(8));
		assertThat(one.environment().members().values())
			.anyMatch((member) -> member.status() == MemberStatus.ALIVE && !member.uri().equals(one.uri()));
		assertThat(this.nodes).filteredOn(IsolationDetectorTests::isUnanswered).containsExactly(one);
		assertThat(this.log.messages()).singleElement().asString().startsWith("No member has responded for 10 s: [");
		this.nodes.forEach((other) -> this.cluster.heal(one.uri(), other.uri()));
		this.cluster.until("the isolation ends", Duration.ofSeconds(60), () -> !isUnanswered(one));
		assertThat(this.log.messages()).last()
			.asString()
			.startsWith("This node is receiving responses again. No other member or seed had responded for ");
	}

	@Test
	void nodeThatCanOnlyReceiveIsIsolated() {
		begin(5, MembershipOptions.DEFAULTS);
		VirtualNode receiveOnly = this.nodes.get(2);
		this.nodes.forEach((other) -> this.cluster.setLoss(receiveOnly.uri(), other.uri(), 1));
		this.cluster.until("the isolation is detected", Duration.ofSeconds(30), () -> isUnanswered(receiveOnly));
	}

	@Test
	void fewSurvivorsAreNotIsolated() {
		begin(40, MembershipOptions.DEFAULTS);
		this.nodes.subList(3, 40).forEach(VirtualNode::crash);
		this.cluster.advance(Duration.ofMinutes(2));
		this.log.clear();
		this.cluster.advance(Duration.ofMinutes(10));
		assertThat(this.log.messages()).isEmpty();
		assertThat(this.nodes.subList(0, 3)).noneMatch(IsolationDetectorTests::isUnanswered);
	}

	@Test
	@Tag("slow")
	void packetLossIsNotIsolation() {
		this.cluster.setLossEverywhere(0.2);
		begin(10, MembershipOptions.DEFAULTS);
		this.cluster.advance(Duration.ofHours(1));
		assertThat(this.log.messages()).isEmpty();
	}

	@Test
	void nodeWhoseOnlySeedIsItsOwnAliasIsNotIsolated() {
		VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS).begin();
		this.cluster.alias(VirtualSwimCluster.uri(2), node);
		node.environment().setMemberAt(VirtualSwimCluster.uri(2), node.uri());
		node.protocol().join(List.of(VirtualSwimCluster.uri(2)), 0);
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).isEmpty();
	}

	@Test
	void nodeWhoseOnlySeedIsAnotherOfItsAddressesIsNotIsolated() {
		VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS).begin();
		node.environment().listenAt(VirtualSwimCluster.uri(2));
		node.protocol().join(List.of(VirtualSwimCluster.uri(2)), 0);
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).isEmpty();
		assertThat(isUnanswered(node)).isFalse();
	}

	@Test
	void firstOfSeveralSeedsIsToldThatSilenceIsExpected() {
		VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS).begin();
		node.environment().listenAt(VirtualSwimCluster.uri(2));
		node.protocol().join(List.of(VirtualSwimCluster.uri(2), VirtualSwimCluster.uri(3)), 0);
		this.cluster.advance(Duration.ofSeconds(15));
		assertThat(this.log.messages()).singleElement()
			.asString()
			.contains(": [" + VirtualSwimCluster.uri(3) + "]", "This is expected on the first node");
	}

	@Test
	void abandonedRejoinAddressDoesNotMakeTheLastMemberIsolated() {
		begin(2, MembershipOptions.DEFAULTS);
		VirtualNode last = this.nodes.get(0);
		last.protocol().rejoin(List.of(VirtualSwimCluster.uri(3)));
		this.cluster.advance(Duration.ofMinutes(1));
		this.nodes.get(1).protocol().leave();
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.log.messages()).isEmpty();
		assertThat(isUnanswered(last)).isFalse();
	}

	@Test
	void nodeIsNotIsolatedAfterItsAliasedSeedLeavesGracefully() {
		begin(2, MembershipOptions.DEFAULTS);
		VirtualNode seed = this.nodes.get(0);
		VirtualNode other = this.nodes.get(1);
		MemberUri name = MemberUri.of("seed.example.com", 3301);
		this.cluster.alias(name, seed);
		other.environment().setMemberAt(name, seed.uri());
		other.protocol().join(List.of(name), 0);
		this.cluster.advance(Duration.ofMinutes(1));
		seed.protocol().leave();
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).isEmpty();
	}

	@Test
	void lastMemberAfterAScaleDownIsNotIsolated() {
		begin(4, MembershipOptions.DEFAULTS);
		this.nodes.subList(1, 4).forEach((node) -> node.protocol().leave());
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).isEmpty();
	}

	@Test
	void earlierCrashDoesNotMakeTheLastMemberAfterAScaleDownIsolated() {
		begin(4, MembershipOptions.DEFAULTS);
		this.nodes.get(3).crash();
		this.cluster.advance(Duration.ofMinutes(1));
		this.nodes.subList(1, 3).forEach((node) -> node.protocol().leave());
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).isEmpty();
		assertThat(isUnanswered(this.nodes.get(0))).isFalse();
	}

	@Test
	void nodeStaysIsolatedAfterItHasDeclaredAllMembersDead() {
		begin(3, MembershipOptions.DEFAULTS);
		this.nodes.subList(1, 3).forEach(VirtualNode::crash);
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).singleElement().asString().startsWith("No member has responded");
		assertThat(isUnanswered(this.nodes.get(0))).isTrue();
	}

	@Test
	void crashOfTheOnlyOtherMemberLogsNoSecondWarning() {
		begin(2, MembershipOptions.DEFAULTS);
		this.nodes.get(1).crash();
		this.cluster.refuse(this.nodes.get(1));
		this.cluster.advance(Duration.ofMinutes(2));
		assertThat(this.log.messages()).singleElement()
			.asString()
			.startsWith("This node is alone, because the ports of all other members are closed")
			.endsWith("or a firewall rejects the packets of this node");
		assertThat(isUnanswered(this.nodes.get(0))).isTrue();
	}

	private void begin(int size, MembershipOptions options) {
		this.nodes.addAll(this.cluster.star(size, options));
		this.cluster.until("all know each other", Duration.ofMinutes(2),
				() -> this.nodes.stream().allMatch((node) -> node.seesAlive(size)));
		this.cluster.advance(Duration.ofSeconds(20));
	}

	private void cutOff(VirtualNode one) {
		IntStream.range(0, this.nodes.size())
			.filter((i) -> this.nodes.get(i) != one)
			.forEach((i) -> this.cluster.cut(one.uri(), this.nodes.get(i).uri()));
	}

	private static boolean isUnanswered(VirtualNode node) {
		return node.protocol().state().unanswered();
	}

}
