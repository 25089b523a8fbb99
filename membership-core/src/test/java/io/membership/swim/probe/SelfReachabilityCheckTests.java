package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a node that cannot reach its own advertised address.
 */
class SelfReachabilityCheckTests {

	private static final long SEED = 40;

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(SEED);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger(SelfReachabilityCheck.class);

	private final Level level = this.logger.getLevel();

	@BeforeEach
	void captureLog() {
		this.logger.setLevel(Level.WARN);
		this.log.start();
		this.logger.addAppender(this.log);
	}

	@AfterEach
	void restoreLog() {
		this.logger.detachAppender(this.log);
		this.logger.setLevel(this.level);
	}

	@Test
	void nodeStaysAliveAndWarnsOnce() {
		VirtualNode node = startWithoutHairpinning(MembershipOptions.DEFAULTS);
		assertStaysAlive(node);
		assertThat(warnings()).singleElement()
			.asString()
			.contains("cannot reach its own advertised address m1:3301", "This node keeps running", "hairpinning",
					"membership.advertise.host");
	}

	@Test
	void nodeWhoseOwnNameDoesNotResolveStaysAliveAndWarnsOnce() {
		VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS);
		this.cluster.setUnresolvable(node.uri());
		assertStaysAlive(node.begin());
		assertThat(warnings()).hasSize(1);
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
		assertThat(warnings()).singleElement().asString().contains("With extensions off");
	}

	@Test
	void newAdvertisedAddressGetsItsOwnWarning() {
		VirtualNode node = startWithoutHairpinning(MembershipOptions.DEFAULTS);
		this.cluster.advance(Duration.ofSeconds(10));
		this.cluster.cut(VirtualSwimCluster.uri(2), VirtualSwimCluster.uri(2));
		node.moveTo(VirtualSwimCluster.uri(2));
		this.cluster.advance(Duration.ofSeconds(30));
		assertThat(warnings()).hasSize(2).last().asString().contains("m2:3301");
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
		assertThat(warnings()).isEmpty();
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

	private List<String> warnings() {
		synchronized (this.log) {
			return this.log.list.stream()
				.filter((event) -> event.getThreadName().equals(Thread.currentThread().getName()))
				.map(ILoggingEvent::getFormattedMessage)
				.toList();
		}
	}

}
