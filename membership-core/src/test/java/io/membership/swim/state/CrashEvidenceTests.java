package io.membership.swim.state;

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

/** Tests for {@link CrashEvidence}. */
class CrashEvidenceTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	private static final Duration NANOSECOND = Duration.ofNanos(1);

	private static final MemberUri TARGET = uri(2);

	@RegisterExtension
	final CapturedLog log = new CapturedLog(CrashEvidence.class).atLevel(Level.INFO);

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private final CrashEvidence crashEvidence = this.fixture.crashEvidence;

	@BeforeEach
	void addMembers() {
		this.fixture.add(TARGET, uri(2, 1), uri(2, 2), uri(3), uri(4), uri(5));
	}

	@Test
	void aRefusalIsEvidenceByDefault() {
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isTrue();
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isTrue();
	}

	@Test
	void aRefusalIsIgnoredWhileTheLifelineIsIntact() {
		this.fixture.openLifeline(TARGET);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isFalse();
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isFalse();
		this.fixture.breakLifeline(TARGET);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isTrue();
	}

	@Test
	void aRefusalIsIgnoredIfTheMemberLastAnsweredIndirectly() {
		answerIndirectly(TARGET);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isFalse();
	}

	@Test
	void refusalsDoNotShortenTheSuspicionOfAMemberThatOnlyTcpReaches() {
		this.fixture.environment.reachOnlyByTcp(TARGET);
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isFalse();
		assertThat(this.crashEvidence.mayShortenSuspicion(uri(3))).isTrue();
	}

	@Test
	void aRefusalIsRecentForOneAckTimeout() {
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isFalse();
		this.crashEvidence.recordRefusal(TARGET);
		this.fixture.advance(OPTIONS.ackTimeout().minus(NANOSECOND));
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isTrue();
		this.fixture.advance(NANOSECOND);
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isFalse();
	}

	@Test
	void anAckOutdatesARefusal() {
		this.crashEvidence.recordRefusal(TARGET);
		this.crashEvidence.onAck(TARGET);
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isFalse();
	}

	@Test
	void aRefusalDoesNotApplyToTheNextIncarnation() {
		this.crashEvidence.recordRefusal(TARGET);
		this.fixture.set(TARGET, MemberStatus.ALIVE, 2);
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isFalse();
	}

	@Test
	void aRefusalDoesNotApplyToARemovedMember() {
		this.crashEvidence.recordRefusal(TARGET);
		this.fixture.table.remove(TARGET, EVIDENCE);
		assertThat(this.crashEvidence.hasRecentRefusal(TARGET)).isFalse();
	}

	/**
	 * Without this rule, the deployment scenario {@code firewall} takes half as long
	 * again.
	 */
	@Test
	void refusalsByThreeHostsSuggestALocalFault() {
		assertThat(this.crashEvidence.recordRefusal(uri(3))).isTrue();
		assertThat(this.crashEvidence.recordRefusal(uri(4))).isTrue();
		assertThat(this.crashEvidence.recordRefusal(uri(5))).isFalse();
		assertThat(this.crashEvidence.hasRecentRefusal(uri(3))).isFalse();
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isFalse();
	}

	@Test
	void refusalsByManyMembersOnTwoHostsRemainEvidence() {
		assertThat(List.of(TARGET, uri(2, 1), uri(2, 2), uri(3))).allMatch(this.crashEvidence::recordRefusal);
	}

	@ParameterizedTest
	@CsvSource({ "1, false", "0, true" })
	void refusalsAddUpForOneSuspectTimeout(int nanosEarlier, boolean isEvidence) {
		this.crashEvidence.recordRefusal(uri(3));
		this.crashEvidence.recordRefusal(uri(4));
		this.fixture.advance(OPTIONS.suspectTimeout().minusNanos(nanosEarlier));
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isEqualTo(isEvidence);
	}

	@Test
	void expectedRefusalsDoNotSuggestALocalFault() {
		this.fixture.set(uri(3), MemberStatus.DEAD, 1);
		answerIndirectly(uri(4));
		List.of(uri(3), uri(4), uri(99), uri(5)).forEach(this.crashEvidence::recordRefusal);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isTrue();
	}

	@Test
	void threeBrokenLifelinesSuggestALocalFault() {
		breakLifelines(3, 4, 4);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isTrue();
		breakLifelines(5);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isFalse();
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "1, false", "0, true" })
	void brokenLifelinesAddUpForOneProtocolPeriod(int nanosEarlier, boolean isEvidence) {
		breakLifelines(3, 4);
		this.fixture.advance(OPTIONS.protocolPeriod().minusNanos(nanosEarlier));
		breakLifelines(5);
		assertThat(this.crashEvidence.recordRefusal(TARGET)).isEqualTo(isEvidence);
	}

	@Test
	void aLocalFaultIsSuspectedForOneSuspectTimeoutAfterTheLastSymptom() {
		breakLifelines(3, 4, 5);
		this.fixture.advance(OPTIONS.protocolPeriod());
		breakLifelines(3, 4, 5);
		this.fixture.advance(OPTIONS.suspectTimeout().minus(NANOSECOND));
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isFalse();
		this.fixture.advance(NANOSECOND);
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isTrue();
	}

	@Test
	void aLocalFaultIsLoggedOnceWhenItBegins() {
		breakLifelines(3, 4, 5, 3, 4);
		assertThat(this.log.events()).singleElement().asString().contains("lost several lifelines", "m5:3301");
	}

	@Test
	void whereLifelinesWorkOnlyABrokenOneShortensTheSuspicion() {
		this.fixture.table.updateMeasurements(TARGET, Capability.LIFELINES.bit());
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isTrue();
		this.fixture.openLifeline(uri(3));
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isFalse();
		this.fixture.table.updateFlags(TARGET, (notes) -> notes.setLifelineBroken(true));
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isTrue();
	}

	@Test
	void aMemberWithoutLifelinesNeedsNoBrokenOne() {
		this.fixture.openLifeline(uri(3));
		assertThat(this.crashEvidence.mayShortenSuspicion(TARGET)).isTrue();
	}

	private void answerIndirectly(MemberUri member) {
		this.fixture.table.updateFlags(member, (notes) -> notes.setVia(uri(5)));
	}

	private void breakLifelines(int... hosts) {
		for (int host : hosts) {
			this.crashEvidence.lifelineBroke(uri(host));
		}
	}

}
