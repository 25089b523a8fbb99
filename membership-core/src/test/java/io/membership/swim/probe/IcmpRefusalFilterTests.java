package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;

import ch.qos.logback.classic.Level;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message.Capability;
import io.membership.swim.FailureDetectorFixture;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link IcmpRefusalFilter}. */
class IcmpRefusalFilterTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	private static final Duration NANOSECOND = Duration.ofNanos(1);

	private static final MemberUri TARGET = uri(2);

	@RegisterExtension
	final CapturedLog log = new CapturedLog(IcmpRefusalFilter.class).atLevel(Level.INFO);

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private final IcmpRefusalFilter refusals = this.fixture.refusals;

	@BeforeEach
	void addMembers() {
		this.fixture.add(TARGET, uri(2, 1), uri(2, 2), uri(3), uri(4), uri(5));
	}

	@Test
	void aRefusalIsEvidenceByDefault() {
		assertThat(this.refusals.record(TARGET)).isTrue();
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isTrue();
	}

	@Test
	void aRefusalIsIgnoredWhileTheLifelineIsIntact() {
		this.fixture.openLifeline(TARGET);
		assertThat(this.refusals.record(TARGET)).isFalse();
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isFalse();
		this.fixture.breakLifeline(TARGET);
		assertThat(this.refusals.record(TARGET)).isTrue();
	}

	@Test
	void aRefusalIsIgnoredIfTheMemberLastAnsweredIndirectly() {
		answerIndirectly(TARGET);
		assertThat(this.refusals.record(TARGET)).isFalse();
	}

	@Test
	void refusalsDoNotShortenTheSuspicionOfAMemberThatOnlyTcpReaches() {
		this.fixture.environment.reachOnlyByTcp(TARGET);
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isFalse();
		assertThat(this.refusals.mayShortenSuspicion(uri(3))).isTrue();
	}

	@Test
	void aRefusalIsRecentForOneAckTimeout() {
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isFalse();
		this.refusals.record(TARGET);
		this.fixture.advance(OPTIONS.ackTimeout().minus(NANOSECOND));
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isTrue();
		this.fixture.advance(NANOSECOND);
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isFalse();
	}

	@Test
	void anAckOutdatesARefusal() {
		this.refusals.record(TARGET);
		this.refusals.onAck(TARGET);
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isFalse();
	}

	@Test
	void aRefusalDoesNotApplyToTheNextIncarnation() {
		this.refusals.record(TARGET);
		this.fixture.set(TARGET, MemberStatus.ALIVE, 2);
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isFalse();
	}

	@Test
	void aRefusalDoesNotApplyToARemovedMember() {
		this.refusals.record(TARGET);
		this.fixture.table.remove(TARGET, EVIDENCE);
		assertThat(this.refusals.hasRecentRefusal(TARGET)).isFalse();
	}

	/**
	 * Without this rule, the deployment scenario {@code firewall} takes half as long
	 * again.
	 */
	@Test
	void refusalsByThreeHostsSuggestALocalFault() {
		assertThat(this.refusals.record(uri(3))).isTrue();
		assertThat(this.refusals.record(uri(4))).isTrue();
		assertThat(this.refusals.record(uri(5))).isFalse();
		assertThat(this.refusals.hasRecentRefusal(uri(3))).isFalse();
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isFalse();
	}

	@Test
	void refusalsByManyMembersOnTwoHostsRemainEvidence() {
		assertThat(List.of(TARGET, uri(2, 1), uri(2, 2), uri(3))).allMatch(this.refusals::record);
	}

	@ParameterizedTest
	@CsvSource({ "1, false", "0, true" })
	void refusalsAddUpForOneSuspectTimeout(int nanosEarlier, boolean isEvidence) {
		this.refusals.record(uri(3));
		this.refusals.record(uri(4));
		this.fixture.advance(OPTIONS.suspectTimeout().minusNanos(nanosEarlier));
		assertThat(this.refusals.record(TARGET)).isEqualTo(isEvidence);
	}

	@Test
	void expectedRefusalsDoNotSuggestALocalFault() {
		this.fixture.set(uri(3), MemberStatus.DEAD, 1);
		answerIndirectly(uri(4));
		List.of(uri(3), uri(4), uri(99), uri(5)).forEach(this.refusals::record);
		assertThat(this.refusals.record(TARGET)).isTrue();
	}

	@Test
	void threeBrokenLifelinesSuggestALocalFault() {
		breakLifelines(3, 4, 4);
		assertThat(this.refusals.record(TARGET)).isTrue();
		breakLifelines(5);
		assertThat(this.refusals.record(TARGET)).isFalse();
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "1, false", "0, true" })
	void brokenLifelinesAddUpForOneProtocolPeriod(int nanosEarlier, boolean isEvidence) {
		breakLifelines(3, 4);
		this.fixture.advance(OPTIONS.protocolPeriod().minusNanos(nanosEarlier));
		breakLifelines(5);
		assertThat(this.refusals.record(TARGET)).isEqualTo(isEvidence);
	}

	@Test
	void aLocalFaultIsSuspectedForOneSuspectTimeoutAfterTheLastSymptom() {
		breakLifelines(3, 4, 5);
		this.fixture.advance(OPTIONS.protocolPeriod());
		breakLifelines(3, 4, 5);
		this.fixture.advance(OPTIONS.suspectTimeout().minus(NANOSECOND));
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isFalse();
		this.fixture.advance(NANOSECOND);
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isTrue();
	}

	@Test
	void aLocalFaultIsLoggedOnceWhenItBegins() {
		breakLifelines(3, 4, 5, 3, 4);
		assertThat(this.log.events()).singleElement().asString().contains("lost several lifelines", "m5:3301");
	}

	@Test
	void whereLifelinesWorkOnlyABrokenOneShortensTheSuspicion() {
		this.fixture.table.updateMeasurements(TARGET, Capability.LIFELINES.bit());
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isTrue();
		this.fixture.openLifeline(uri(3));
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isFalse();
		this.fixture.table.updateFlags(TARGET, (notes) -> notes.setLifelineBroken(true));
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isTrue();
	}

	@Test
	void aMemberWithoutLifelinesNeedsNoBrokenOne() {
		this.fixture.openLifeline(uri(3));
		assertThat(this.refusals.mayShortenSuspicion(TARGET)).isTrue();
	}

	private void answerIndirectly(MemberUri member) {
		this.fixture.table.updateFlags(member, (notes) -> notes.setVia(uri(5)));
	}

	private void breakLifelines(int... hosts) {
		for (int host : hosts) {
			this.refusals.lifelineBroke(uri(host));
		}
	}

}
