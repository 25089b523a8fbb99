package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a node detects that no member answers it.
 */
class IsolationTests {

	private final VirtualMesh mesh = new VirtualMesh(5);

	private final List<VirtualNode> nodes = new ArrayList<>();

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger(Isolation.class);

	private final Level level = this.logger.getLevel();

	@BeforeEach
	void listen() {
		this.logger.setLevel(Level.INFO);
		this.log.start();
		this.logger.addAppender(this.log);
	}

	@AfterEach
	void stopListening() {
		this.logger.detachAppender(this.log);
		this.logger.setLevel(this.level);
	}

	@Test
	void isolationInALargeClusterIsDetectedBeforeAllMembersAreDeclaredDead() {
		begin(60, MembershipOptions.REFERENCE);
		VirtualNode one = this.nodes.get(7);
		cutOff(one);
		Duration noticed = this.mesh.until("the isolation is detected", Duration.ofSeconds(15),
				() -> isUnanswered(one));
		assertThat(noticed).isGreaterThan(Duration.ofSeconds(8));
		assertThat(one.environment().view().values())
			.anyMatch((member) -> member.status() == MemberStatus.ALIVE && !member.uri().equals(one.uri()));
		assertThat(this.nodes).filteredOn(IsolationTests::isUnanswered).containsExactly(one);
		assertThat(lines()).singleElement().asString().startsWith("No member has responded for 10 s: [");
		this.nodes.forEach((other) -> this.mesh.heal(one.uri(), other.uri()));
		this.mesh.until("the isolation ends", Duration.ofSeconds(60), () -> !isUnanswered(one));
		assertThat(lines()).last().asString().startsWith("This node is receiving responses again after ");
	}

	@Test
	void nodeThatCanOnlyReceiveIsIsolated() {
		begin(5, MembershipOptions.DEFAULTS);
		VirtualNode mute = this.nodes.get(2);
		this.nodes.forEach((other) -> this.mesh.setLoss(mute.uri(), other.uri(), 1));
		this.mesh.until("the isolation is detected", Duration.ofSeconds(30), () -> isUnanswered(mute));
	}

	@Test
	void fewSurvivorsAreNotIsolated() {
		begin(40, MembershipOptions.DEFAULTS);
		this.nodes.subList(3, 40).forEach(VirtualNode::crash);
		this.mesh.advance(Duration.ofMinutes(2));
		this.log.list.clear();
		this.mesh.advance(Duration.ofMinutes(10));
		assertThat(lines()).isEmpty();
		assertThat(this.nodes.subList(0, 3)).noneMatch(IsolationTests::isUnanswered);
	}

	@Test
	@Tag("slow")
	void packetLossIsNotIsolation() {
		this.mesh.setLossEverywhere(0.2);
		begin(10, MembershipOptions.DEFAULTS);
		this.mesh.advance(Duration.ofHours(1));
		assertThat(lines()).isEmpty();
	}

	@Test
	void nodeWhoseOnlySeedIsItsOwnAliasIsNotIsolated() {
		VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS).begin();
		this.mesh.alias(VirtualMesh.uri(2), node);
		node.environment().setAt(VirtualMesh.uri(2), node.uri());
		node.protocol().join(List.of(VirtualMesh.uri(2)), 0);
		this.mesh.advance(Duration.ofMinutes(2));
		assertThat(lines()).isEmpty();
	}

	@Test
	void abandonedRejoinAddressDoesNotMakeTheLastMemberIsolated() {
		begin(2, MembershipOptions.DEFAULTS);
		VirtualNode last = this.nodes.get(0);
		last.protocol().rejoin(List.of(VirtualMesh.uri(3)));
		this.mesh.advance(Duration.ofMinutes(1));
		this.nodes.get(1).protocol().leave();
		this.mesh.advance(Duration.ofMinutes(1));
		assertThat(lines()).isEmpty();
		assertThat(isUnanswered(last)).isFalse();
	}

	@Test
	void nodeIsNotIsolatedAfterItsAliasedSeedLeavesGracefully() {
		begin(2, MembershipOptions.DEFAULTS);
		VirtualNode seed = this.nodes.get(0);
		VirtualNode other = this.nodes.get(1);
		MemberUri name = MemberUri.of("seed.example.com", 3301);
		this.mesh.alias(name, seed);
		other.environment().setAt(name, seed.uri());
		other.protocol().join(List.of(name), 0);
		this.mesh.advance(Duration.ofMinutes(1));
		seed.protocol().leave();
		this.mesh.advance(Duration.ofMinutes(2));
		assertThat(lines()).isEmpty();
	}

	private void begin(int size, MembershipOptions options) {
		this.nodes.addAll(this.mesh.star(size, options));
		this.mesh.until("all know each other", Duration.ofMinutes(2),
				() -> this.nodes.stream().allMatch((node) -> node.seesAlive(size)));
		this.mesh.advance(Duration.ofSeconds(20));
	}

	private void cutOff(VirtualNode one) {
		IntStream.range(0, this.nodes.size())
			.filter((i) -> this.nodes.get(i) != one)
			.forEach((i) -> this.mesh.cut(one.uri(), this.nodes.get(i).uri()));
	}

	private static boolean isUnanswered(VirtualNode node) {
		return node.protocol().state().unanswered();
	}

	private List<String> lines() {
		return this.log.list.stream()
			.filter((event) -> Objects.equals(event.getThreadName(), Thread.currentThread().getName()))
			.map(ILoggingEvent::getFormattedMessage)
			.toList();
	}

}
