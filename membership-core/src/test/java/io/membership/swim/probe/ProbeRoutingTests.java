package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.swim.FailureDetectorFixture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link ProbeRouting} chooses the timeout of the last ping before a member is
 * declared dead, and the member that is asked to confirm a crash. The random seed is 1.
 */
class ProbeRoutingTests {

	private static final MemberUri TARGET = uri(2);

	private static final MemberUri ON_THIRD_HOST = uri(3);

	private static final int DRAWS = 30;

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private final ProbeRouting paths = this.fixture.context.newProbeRouting(
			this.fixture.context.newPiggybackSender(this.fixture.context.newDissemination()),
			this.fixture.crashEvidence);

	@BeforeEach
	void addMembers() {
		this.fixture.add(TARGET, uri(2, 1), uri(1, 1), uri(1, 2), uri(1, 3), ON_THIRD_HOST);
	}

	@Test
	void onlyAProvenCrashShortensTheFinalPing() {
		assertThat(this.paths.finalPingTimeout(TARGET, true)).hasMillis(20);
		assertThat(this.paths.finalPingTimeout(TARGET, false)).isEqualTo(this.fixture.options.ackTimeout());
	}

	@Test
	void theFinalPingHasItsMinimumTimeoutWithoutAnAckTimeout() {
		this.fixture.options = this.fixture.options.toBuilder().ackTimeout(Duration.ZERO).build();
		assertThat(this.paths.finalPingTimeout(TARGET, false)).hasMillis(20);
	}

	@Test
	void theFinalPingIsNeverShortOverTcp() {
		this.fixture.environment.setConnectionDelay(Duration.ofMillis(5));
		assertThat(this.paths.finalPingTimeout(TARGET, true)).isEqualTo(this.fixture.options.ackTimeout());
	}

	@Test
	void poorLocalHealthStretchesTheFinalPing() {
		this.fixture.context.health().adjust(2);
		assertThat(this.paths.finalPingTimeout(TARGET, true)).hasMillis(60);
	}

	@Test
	void twoSlowRoundTripsLengthenTheFinalPingButOneDoesNot() {
		this.paths.recordRoundTrip(Duration.ofMillis(300));
		assertThat(this.paths.finalPingTimeout(TARGET, true)).hasMillis(20);
		this.paths.recordRoundTrip(Duration.ofMillis(80));
		assertThat(this.paths.finalPingTimeout(TARGET, true)).hasMillis(160);
	}

	@Test
	void roundTripsLengthenTheFinalPingUpToOneProtocolPeriod() {
		this.paths.recordRoundTrip(Duration.ofSeconds(5));
		this.paths.recordRoundTrip(Duration.ofSeconds(5));
		assertThat(this.paths.finalPingTimeout(TARGET, true)).isEqualTo(this.fixture.options.protocolPeriod());
	}

	@Test
	void aDistantMemberGetsTwiceItsOwnRoundTrip() {
		for (int i = 0; i < 30; i++) {
			this.fixture.table.recordAck(TARGET, null, Duration.ofMillis(150));
		}
		assertThat(this.paths.finalPingTimeout(TARGET, true)).isCloseTo(Duration.ofMillis(300), Duration.ofMillis(1));
		assertThat(this.paths.finalPingTimeout(ON_THIRD_HOST, true)).hasMillis(20);
	}

	@Test
	void likelyCrashPutsAnIndirectProberOnAThirdHostFirst() {
		for (int i = 0; i < DRAWS; i++) {
			Supplier<@Nullable MemberUri> helpers = this.paths.indirectProbers(TARGET, uri(1, 1), true);
			assertThat(List.of(helpers.get(), helpers.get())).containsExactly(ON_THIRD_HOST, uri(1, 1));
		}
	}

	@Test
	void watcherOnAThirdHostRemainsTheFirstIndirectProber() {
		this.fixture.add(uri(4), uri(5));
		for (int i = 0; i < DRAWS; i++) {
			assertThat(this.paths.indirectProbers(TARGET, ON_THIRD_HOST, true).get()).isEqualTo(ON_THIRD_HOST);
		}
	}

	@Test
	void ordinaryProbeNeedsNoIndirectProberOnAThirdHost() {
		assertThat(this.paths.indirectProbers(TARGET, uri(1, 1), false).get()).isEqualTo(uri(1, 1));
	}

	@Test
	void aSuspectIsNotAskedToBeAWitness() {
		this.fixture.set(ON_THIRD_HOST, MemberStatus.SUSPECT, 1);
		assertThat(this.paths.indirectProbers(TARGET, uri(1, 1), true).get()).isEqualTo(uri(1, 1));
	}

	@Test
	void clusterOfTwoHostsStillHasIndirectProbers() {
		this.fixture.table.remove(ON_THIRD_HOST, EVIDENCE);
		assertThat(this.paths.indirectProbers(TARGET, uri(1, 1), true).get()).isEqualTo(uri(1, 1));
	}

}
