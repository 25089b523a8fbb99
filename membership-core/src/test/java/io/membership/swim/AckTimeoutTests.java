package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the ACK timeout and the delay of the second PING adapt to each member's
 * round-trip time and to local health.
 */
class AckTimeoutTests {

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.LOCAL_HEALTH))
		.build();

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private final LocalHealth health = this.context.health();

	private final Paths paths = this.context.newPaths(this.context.newMessenger(this.context.newDissemination()),
			Unwired.refusals(this.context));

	@BeforeEach
	void knowOneOfEachKind() {
		Supplement capable = Supplement.ofSelf(Ability.GOSSIP.bit(), Supplement.UNKNOWN);
		this.table.adopt(alive(1), EVIDENCE);
		this.table.adopt(alive(2).with(capable), EVIDENCE);
		this.table.adopt(alive(3), EVIDENCE);
	}

	@ParameterizedTest
	@CsvSource({
	// @formatter:off
			// round trip and option, timeout, in ms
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
		assertThat(this.paths.timeout(uri(2))).isEqualTo(Duration.ofMillis(expected));
	}

	@Test
	void unmeasuredMemberGetsTheFullTimeout() {
		assertThat(this.paths.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
		assertThat(this.paths.timeout(uri(99))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void tarantoolMemberGetsTheFullTimeout() {
		answeredAfter(3, 1);
		assertThat(this.paths.timeout(uri(3))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void memberThatLosesItsCapabilitiesGetsTheFullTimeout() {
		answeredAfter(2, 1);
		this.table.learn(uri(2), 0);
		assertThat(this.paths.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void timeoutDoesNotAdaptWithoutTheExtension() {
		this.options = MembershipOptions.REFERENCE;
		answeredAfter(2, 1);
		assertThat(this.paths.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
	}

	@ParameterizedTest
	@CsvSource({
	// @formatter:off
			// round trip and option, time until the second PING, in ms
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
		assertThat(this.paths.untilKnock(uri(2))).isEqualTo(Duration.ofMillis(expected));
	}

	@Test
	void unmeasuredMemberGetsTheSecondPingAfterTheMinimumDelay() {
		withSecondPing();
		assertThat(this.paths.untilKnock(uri(2))).isEqualTo(Duration.ofMillis(50));
	}

	@Test
	void ambiguousAckDelaysTheNextSecondPing() {
		withSecondPing();
		this.table.learn(uri(2), (contact) -> contact.answeredWithin(Duration.ofMillis(80)));
		assertThat(this.paths.untilKnock(uri(2))).isEqualTo(Duration.ofMillis(80));
		assertThat(this.paths.timeout(uri(2))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void tarantoolMemberGetsTheSecondPingAfterTheFullTimeout() {
		withSecondPing();
		answeredAfter(3, 1);
		assertThat(this.paths.untilKnock(uri(3))).isEqualTo(Duration.ofMillis(200));
	}

	@Test
	void poorLocalHealthDelaysTheSecondPing() {
		withSecondPing();
		answeredAfter(2, 1);
		this.health.worse();
		assertThat(this.paths.untilKnock(uri(2))).isEqualTo(Duration.ofMillis(100));
	}

	@Test
	void poorLocalHealthExtendsAllTimeouts() {
		answeredAfter(2, 1);
		this.health.worse();
		this.health.worse();
		assertThat(List.of(this.paths.timeout(uri(2)), this.paths.timeout(uri(3))))
			.containsExactly(Duration.ofMillis(300), Duration.ofMillis(600));
	}

	@Test
	void indirectProbeOfAFastMemberStartsEarlier() {
		VirtualMesh mesh = new VirtualMesh(41);
		VirtualNode node = mesh.node(1, options(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.GOSSIP));
		VirtualNode target = mesh.node(2, node.protocol().options()).begin();
		FakePeer helper = mesh.peer(3).answering();
		node.begin(target, helper);
		mesh.advance(Duration.ofSeconds(20));
		target.crash();
		helper.forget();
		mesh.until("an indirect probe is requested", Duration.ofSeconds(5), () -> asksFor(target, helper));
		Message.Ping request = helper.last(Message.Ping.class);
		assertThat(mesh.time().micros() - request.data().sentAt()).isEqualTo(100_200);
	}

	/** A probe that the application requests always uses the configured timeout. */
	@Test
	void requestedProbeGetsTheFullTimeout() {
		VirtualMesh mesh = new VirtualMesh(42);
		VirtualNode node = mesh.node(1, options(MembershipExtension.ADAPTIVE_TIMEOUT, MembershipExtension.GOSSIP));
		VirtualNode target = mesh.node(2, node.protocol().options()).begin();
		node.begin(target);
		mesh.advance(Duration.ofSeconds(20));
		target.crash();
		List<ProbeResult> results = new ArrayList<>();
		node.protocol().probe(target.uri(), results::add);
		Duration waited = mesh.until("the probe ends", Duration.ofSeconds(1), () -> !results.isEmpty());
		assertThat(waited).isEqualTo(Duration.ofMillis(200));
	}

	private static boolean asksFor(VirtualNode target, FakePeer helper) {
		return helper.received(Message.Ping.class)
			.stream()
			.anyMatch((ping) -> target.uri().equals(ping.data().target()));
	}

	private static MembershipOptions options(MembershipExtension... extensions) {
		return MembershipOptions.REFERENCE.toBuilder().extensions(List.of(extensions)).build();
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
		this.table.noteSignOfLife(uri(member), null, Duration.ofMillis(millis));
	}

}
