package io.membership.swim.probe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.FakePeer;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the ACK timeout and the delay of the second PING adapt to each member's
 * round-trip time and to local health.
 */
class AckTimeoutTests {

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.LOCAL_HEALTH))
		.build();

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private final LocalHealth health = this.context.health();

	private final ProbeRouting routing = this.context.newProbeRouting(
			this.context.newPiggybackSender(this.context.newDissemination()),
			NoOpListeners.crashEvidence(this.context));

	@BeforeEach
	void addJavaAndTarantoolMembers() {
		RumorExtensionFields capable = RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(),
				RumorExtensionFields.UNKNOWN);
		this.table.apply(alive(1), EVIDENCE);
		this.table.apply(alive(2).with(capable), EVIDENCE);
		this.table.apply(alive(3), EVIDENCE);
	}

	@ParameterizedTest
	@CsvSource({
	// @formatter:off
			// Columns in ms: round-trip time, configured timeout, expected timeout
			"   0,  200, 100",
			"   1,  200, 100",
			"  33,  200, 100",
			"  40,  200, 120",
			"  66,  200, 198",
			"  67,  200, 200",
			"5000,  200, 200",
			"  40, 1000, 120",
			"  40,   50,  50",
			"  40,    0,   0"
			// @formatter:on
	})
	void timeoutIsThreeRoundTripsWithinBounds(int roundTrip, int option, int expected) {
		setAckTimeout(option);
		answeredAfter(2, roundTrip);
		assertThat(this.routing.timeout(uri(2))).isEqualTo(Duration.ofMillis(expected));
	}

	@Test
	void unmeasuredMemberGetsTheFullTimeout() {
		assertThat(this.routing.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
		assertThat(this.routing.timeout(uri(99))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void tarantoolMemberGetsTheFullTimeout() {
		answeredAfter(3, 1);
		assertThat(this.routing.timeout(uri(3))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void memberThatLosesItsCapabilitiesGetsTheFullTimeout() {
		answeredAfter(2, 1);
		this.table.updateMeasurements(uri(2), 0);
		assertThat(this.routing.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void timeoutDoesNotAdaptWithoutTheExtension() {
		this.options = MembershipOptions.REFERENCE;
		answeredAfter(2, 1);
		assertThat(this.routing.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
	}

	@ParameterizedTest
	@CsvSource({
	// @formatter:off
			// Columns in ms: round-trip time, configured timeout, expected delay
			"   1,  200,  50",
			"  16,  200,  50",
			"  25,  200,  75",
			"  66,  200, 198",
			" 300,  200, 200",
			"   1,   40,  40"
			// @formatter:on
	})
	void secondPingFollowsAfterThreeRoundTripsWithinBounds(int roundTrip, int option, int expected) {
		withSecondPing();
		setAckTimeout(option);
		answeredAfter(2, roundTrip);
		assertThat(this.routing.refusalProbeDelay(uri(2))).isEqualTo(Duration.ofMillis(expected));
	}

	@Test
	void unmeasuredMemberGetsTheSecondPingAfterTheMinimumDelay() {
		withSecondPing();
		assertThat(this.routing.refusalProbeDelay(uri(2))).isEqualTo(Duration.ofMillis(50));
	}

	@Test
	void ambiguousAckDelaysTheNextSecondPing() {
		withSecondPing();
		this.table.updateMeasurements(uri(2), (contact) -> contact.withAmbiguousSample(Duration.ofMillis(80)));
		assertThat(this.routing.refusalProbeDelay(uri(2))).isEqualTo(Duration.ofMillis(80));
		assertThat(this.routing.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void tarantoolMemberGetsTheSecondPingAfterTheFullTimeout() {
		withSecondPing();
		answeredAfter(3, 1);
		assertThat(this.routing.refusalProbeDelay(uri(3))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void secondPingGetsHalfTheTimeoutAsExtraTime() {
		withSecondPing();
		assertThat(extensionFor(2)).hasMillis(100);
		this.health.degrade();
		assertThat(extensionFor(2)).hasMillis(200);
	}

	@Test
	void poorLocalHealthDelaysTheSecondPing() {
		withSecondPing();
		answeredAfter(2, 1);
		this.health.degrade();
		assertThat(this.routing.refusalProbeDelay(uri(2))).isEqualTo(Duration.ofMillis(100));
	}

	@Test
	void poorLocalHealthExtendsAllTimeouts() {
		answeredAfter(2, 1);
		this.health.degrade();
		this.health.degrade();
		assertThat(List.of(this.routing.timeout(uri(2)), this.routing.timeout(uri(3))))
			.containsExactly(Duration.ofMillis(300), Duration.ofMillis(600));
	}

	@Test
	void indirectProbeOfAFastMemberStartsEarlier() {
		VirtualSwimCluster cluster = new VirtualSwimCluster(41);
		VirtualNode node = cluster.node(1, options(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.GOSSIP));
		VirtualNode target = cluster.node(2, node.protocol().options()).begin();
		FakePeer prober = cluster.peer(3).answering();
		node.begin(target, prober);
		cluster.advance(Duration.ofSeconds(20));
		target.crash();
		prober.clearReceived();
		cluster.until("an indirect probe is requested", Duration.ofSeconds(5),
				() -> hasIndirectProbeRequest(target, prober));
		Message.Ping request = prober.last(Message.Ping.class);
		assertThat(cluster.time().micros() - request.data().sentAt()).isEqualTo(100_200);
	}

	/** The ack timeout of 200 ms is extended by half for the second ping. */
	@Test
	void indirectProbeOfAnUnmeasuredMemberWaitsForTheSecondPing() {
		VirtualSwimCluster cluster = new VirtualSwimCluster(43);
		VirtualNode node = cluster.node(1,
				options(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.REFUSAL_PROBE));
		FakePeer prober = cluster.peer(2).answering();
		node.begin(prober);
		cluster.advance(node.protocol().options().protocolPeriod().multipliedBy(20));
		FakePeer target = cluster.peer(3);
		prober.gossip(node.uri(), target.announcing(Capability.GOSSIP.bit()).alive(1));
		// Measure the wait with the cluster's clock, because the timestamp of a PING is
		// randomized if the target has never answered
		cluster.until("the target is probed", Duration.ofSeconds(5),
				() -> !target.received(Message.Ping.class).isEmpty());
		Duration waited = cluster.until("an indirect probe is requested", Duration.ofSeconds(1),
				() -> hasIndirectProbeRequest(target, prober));
		assertThat(waited).hasMillis(300);
	}

	/** A probe that the application requests always uses the configured timeout. */
	@Test
	void requestedProbeGetsTheFullTimeout() {
		VirtualSwimCluster cluster = new VirtualSwimCluster(42);
		VirtualNode node = cluster.node(1, options(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.GOSSIP));
		VirtualNode target = cluster.node(2, node.protocol().options()).begin();
		node.begin(target);
		cluster.advance(Duration.ofSeconds(20));
		target.crash();
		List<ProbeResult> results = new ArrayList<>();
		node.protocol().probe(target.uri(), results::add);
		Duration waited = cluster.until("the probe ends", Duration.ofSeconds(1), () -> !results.isEmpty());
		assertThat(waited).isEqualTo(Duration.ofMillis(200));
	}

	private static boolean hasIndirectProbeRequest(VirtualSwimCluster.Endpoint target, FakePeer prober) {
		return prober.received(Message.Ping.class)
			.stream()
			.anyMatch((ping) -> target.uri().equals(ping.data().target()));
	}

	private static MembershipOptions options(MembershipExtension... extensions) {
		return MembershipOptions.REFERENCE.toBuilder().extensions(List.of(extensions)).build();
	}

	private Duration extensionFor(int member) {
		return this.routing.timeoutExtension(this.routing.timeout(uri(member)));
	}

	private void withSecondPing() {
		this.options = this.options.toBuilder()
			.extensions(Set.of(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.LOCAL_HEALTH,
					MembershipExtension.REFUSAL_PROBE))
			.build();
	}

	private void setAckTimeout(int millis) {
		this.options = this.options.toBuilder().ackTimeout(Duration.ofMillis(millis)).build();
	}

	private void answeredAfter(int member, int millis) {
		this.table.recordAck(uri(member), null, Duration.ofMillis(millis));
	}

}
