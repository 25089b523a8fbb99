package io.membership.swim.probe;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a node that cannot reach its own advertised address.
 */
class SelfReachabilityCheckTests {

	private static final long SEED = 40;

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(SEED);

	@RegisterExtension
	final CapturedLog log = new CapturedLog(SelfReachabilityCheck.class).onTestThread();

	@Test
	void nodeStaysAliveAndWarnsOnce() {
		VirtualNode node = startWithoutHairpinning(MembershipOptions.DEFAULTS);
		assertStaysAlive(node);
		assertThat(this.log.messages()).singleElement()
			.asString()
			.contains("cannot reach its own advertised address m1:3301", "This node keeps running", "hairpinning",
					"membership.advertise.host");
	}

	@Test
	void nodeWhoseOwnNameDoesNotResolveStaysAliveAndWarnsOnce() {
		VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS);
		this.cluster.setUnresolvable(node.uri());
		assertStaysAlive(node.begin());
		assertThat(this.log.messages()).hasSize(1);
	}

	@Test
	void lastSurvivorStaysAliveAndDetectsTheCrash() {
		VirtualNode node = startWithoutHairpinning(MembershipOptions.DEFAULTS);
		VirtualNode other = this.cluster.node(2, MembershipOptions.DEFAULTS).begin(node);
		this.cluster.advance(Duration.ofSeconds(20));
		assertThat(node.statusOf(other)).isEqualTo(MemberStatus.ALIVE);
		other.crash();
		assertStaysAlive(node);
		assertThat(node.statusOf(other)).isEqualTo(MemberStatus.DEAD);
	}

	@Test
	void nodeWithExtensionsOffDeclaresItselfDeadAndWarnsOnce() {
		VirtualNode node = startWithoutHairpinning(MembershipOptions.REFERENCE);
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(node.statusOf(node)).isEqualTo(MemberStatus.DEAD);
		assertThat(this.log.messages()).singleElement().asString().contains("With extensions off");
	}

	@Test
	void newAdvertisedAddressGetsItsOwnWarning() {
		VirtualNode node = startWithoutHairpinning(MembershipOptions.DEFAULTS);
		this.cluster.advance(Duration.ofSeconds(10));
		this.cluster.cut(VirtualSwimCluster.uri(2), VirtualSwimCluster.uri(2));
		node.moveTo(VirtualSwimCluster.uri(2));
		this.cluster.advance(Duration.ofSeconds(30));
		assertThat(this.log.messages()).hasSize(2).last().asString().contains("m2:3301");
	}

	@Test
	void occasionalLossCausesNoWarning() {
		VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS).begin();
		for (int i = 0; i < 2 * SelfReachabilityCheck.FAILURES_BEFORE_WARNING; i++) {
			this.cluster.cut(node.uri(), node.uri());
			this.cluster.advance(Duration.ofMillis(1500));
			this.cluster.heal(node.uri(), node.uri());
			this.cluster.advance(Duration.ofMillis(3500));
		}
		assertThat(this.log.messages()).isEmpty();
	}

	private VirtualNode startWithoutHairpinning(MembershipOptions options) {
		VirtualNode node = this.cluster.node(1, options);
		this.cluster.cut(node.uri(), node.uri());
		return node.begin();
	}

	private void assertStaysAlive(VirtualNode node) {
		for (int i = 0; i < 120; i++) {
			this.cluster.advance(Duration.ofMillis(500));
			assertThat(node.statusOf(node)).isEqualTo(MemberStatus.ALIVE);
		}
	}

}
