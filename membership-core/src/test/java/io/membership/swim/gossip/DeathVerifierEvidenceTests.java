package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.FailureDetectorFixture;
import io.membership.swim.NoOpListeners;
import io.membership.swim.SwimTestData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which check {@link DeathVerifier} requests for a DEAD rumor, depending on the
 * evidence in the rumor. A witness is a member that the rumor lists as having failed to
 * reach the target.
 */
class DeathVerifierEvidenceTests implements DeathVerifier.VerificationPinger {

	private static final MemberUri TARGET = uri(2);

	private static final Duration ACK_TIMEOUT = MembershipOptions.DEFAULTS.ackTimeout();

	private static final Rumor PLAIN = rumor(TARGET, MemberStatus.DEAD, 1);

	private static final RumorExtensionFields TWO_HOSTS = RumorExtensionFields.ofSuspicion(List.of(),
			List.of(uri(3), uri(4)));

	private static final Rumor CONCLUSIVE = PLAIN.with(TWO_HOSTS);

	private final FailureDetectorFixture fixture = new FailureDetectorFixture(new NoOpListeners() {

		@Override
		public boolean mayShortenSuspicion(MemberUri suspect) {
			return true;
		}

	});

	private final RumorDisseminator dissemination = this.fixture.context.newDissemination();

	private final DeathVerifier verifier = this.fixture.context.newDeathVerifier(this.fixture.crashEvidence,
			this.dissemination, this);

	/** The verification steps taken for the target, in order. */
	private final List<Step> steps = new ArrayList<>();

	@BeforeEach
	void addMembers() {
		this.fixture.add(TARGET, uri(2, 1), uri(3), uri(3, 1), uri(4));
		this.fixture.advance(ACK_TIMEOUT);
	}

	@Test
	void aConclusiveReportIsBroadcastAndAcceptedAfterAShortPing() {
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.SHORT_PING);
		assertThat(this.dissemination.isBroadcastingDeaths()).isTrue();
		this.verifier.onFinalPingUnanswered(TARGET);
		assertThat(this.steps).containsExactly(Step.SHORT_PING, Step.ACCEPTED);
	}

	@ParameterizedTest
	@MethodSource
	void anInconclusiveReportOnlyProbes(RumorExtensionFields witnesses) {
		verify(PLAIN.with(witnesses));
		assertOnlyProbes();
		assertThat(this.dissemination.isBroadcastingDeaths()).isFalse();
	}

	static Stream<RumorExtensionFields> anInconclusiveReportOnlyProbes() {
		return Stream.of(RumorExtensionFields.NONE,
				// One witness
				RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(3))),
				RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(2, 1))),
				// One witness that is named twice
				RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(2, 1), uri(2, 1))),
				RumorExtensionFields.ofSuspicion(List.of(uri(2, 1)), List.of(uri(2, 1))),
				// Two witnesses on one host
				RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(3), uri(3, 1))),
				// No witness has received ICMP port unreachable
				RumorExtensionFields.ofSuspicion(List.of(uri(3), uri(4)), List.of()));
	}

	@Test
	void aNonDecryptableRumorNeverProvesACrash() {
		verify(rumor(TARGET, MemberStatus.NON_DECRYPTABLE, 1).with(TWO_HOSTS));
		assertOnlyProbes();
	}

	@Test
	void aNodeWithoutLifelinesProbesDespiteAConclusiveReport() {
		this.fixture.context.capabilities().acceptsLifelines(false);
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.FULL_PROBE);
	}

	@Test
	void anIntactLifelineRequiresTheFullProbeUntilItBreaks() {
		this.fixture.openLifeline(TARGET);
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.FULL_PROBE);
		breakLifeline();
		assertThat(this.steps).containsExactly(Step.FULL_PROBE, Step.SHORT_PING);
	}

	@Test
	void aBrokenLifelineDoesNotReviveARefutedReport() {
		this.fixture.openLifeline(TARGET);
		verify(CONCLUSIVE);
		this.fixture.set(TARGET, MemberStatus.ALIVE, 2);
		breakLifeline();
		assertThat(this.steps).containsExactly(Step.FULL_PROBE);
	}

	@Test
	void thisNodesOwnRefusalDoesNotReplaceThePing() {
		this.fixture.crashEvidence.recordRefusal(TARGET);
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.SHORT_PING);
	}

	@Test
	void aMemberThatIsReachedOnlyIndirectlyGetsTheFullProbe() {
		this.fixture.table.updateFlags(TARGET, (notes) -> notes.setVia(uri(3)));
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.FULL_PROBE);
	}

	@Test
	void thePingHasTheFullTimeoutOnANodeThatLostThreeLifelines() {
		List.of(uri(3), uri(3, 1), uri(4)).forEach(this.fixture.crashEvidence::lifelineBroke);
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.FULL_PING);
	}

	@Test
	void aDisprovedReportGetsTheFullProbeWhenItIsRepeated() {
		verify(CONCLUSIVE);
		this.verifier.onAck(TARGET);
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.SHORT_PING, Step.FULL_PROBE);
	}

	@Test
	void aDisprovedReportDoesNotProtectTheNextIncarnation() {
		verify(CONCLUSIVE);
		this.verifier.onAck(TARGET);
		verify(rumor(TARGET, MemberStatus.DEAD, 2).with(TWO_HOSTS));
		assertThat(this.steps).containsExactly(Step.SHORT_PING, Step.SHORT_PING);
	}

	@Test
	void aReportThatIsRefutedDuringThePingIsDropped() {
		verify(CONCLUSIVE);
		this.fixture.set(TARGET, MemberStatus.ALIVE, 2);
		this.verifier.onFinalPingUnanswered(TARGET);
		assertThat(this.steps).containsExactly(Step.SHORT_PING);
	}

	@Test
	void aReportAboutAMemberThatIsRemovedDuringThePingIsDropped() {
		verify(CONCLUSIVE);
		this.fixture.table.remove(TARGET, EVIDENCE);
		this.verifier.onFinalPingUnanswered(TARGET);
		assertThat(this.steps).containsExactly(Step.SHORT_PING);
	}

	@ParameterizedTest
	@CsvSource({ "1, 0, FULL_PING", "1, 1, FULL_PROBE", "3, 0, FULL_PING" })
	void aPingSufficesOneAckTimeoutAfterASuspicion(int suspecter, int nanosEarlier, Step step) {
		this.fixture.suspect(TARGET, List.of(uri(suspecter)), List.of());
		this.fixture.advance(ACK_TIMEOUT.minusNanos(nanosEarlier));
		verify(PLAIN);
		assertThat(this.steps).containsExactly(step);
		assertThat(this.dissemination.isBroadcastingDeaths()).isFalse();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aPingDoesNotSufficeIfOnlyDirectUdpMayHaveFailed(boolean hasLifeline) {
		if (hasLifeline) {
			this.fixture.openLifeline(TARGET);
		}
		else {
			this.fixture.table.updateFlags(TARGET, (notes) -> notes.setVia(uri(3)));
		}
		this.fixture.suspect(TARGET, List.of(uri(3)), List.of());
		this.fixture.advance(ACK_TIMEOUT);
		verify(PLAIN);
		assertOnlyProbes();
	}

	@Test
	void aPingDoesNotSufficeIfTheSuspectHasRefutedMeanwhile() {
		this.fixture.suspect(TARGET, List.of(uri(3)), List.of());
		this.fixture.advance(ACK_TIMEOUT);
		verify(rumor(TARGET, MemberStatus.DEAD, 2));
		assertOnlyProbes();
	}

	@Test
	void anInconclusiveReportAboutARefusedSuspectIsPingedButNotBroadcast() {
		this.fixture.suspect(TARGET, List.of(), TWO_HOSTS.refused());
		verify(PLAIN.with(RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(3)))));
		assertThat(this.steps).containsExactly(Step.FULL_PING);
		assertThat(this.dissemination.isBroadcastingDeaths()).isFalse();
	}

	@Test
	void aSuspectThatMissedItsFinalPingIsNotPingedAgain() {
		this.fixture.suspect(TARGET, List.of(uri(3)), List.of()).expire();
		this.verifier.onFinalPingUnanswered(TARGET);
		verify(PLAIN);
		assertThat(this.steps).containsExactly(Step.ACCEPTED);
	}

	@Test
	void aMissedFinalPingDoesNotVerifyTheDeathOfALaterIncarnation() {
		this.fixture.suspect(TARGET, List.of(uri(3)), List.of()).expire();
		this.verifier.onFinalPingUnanswered(TARGET);
		verify(rumor(TARGET, MemberStatus.DEAD, 2));
		assertOnlyProbes();
	}

	@Test
	void theFirstOfTwoReportsWithWitnessesIsAccepted() {
		Rumor second = PLAIN.with(RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(4), uri(3, 1))));
		assertThat(acceptedOf(CONCLUSIVE, second)).containsExactly(CONCLUSIVE);
	}

	@Test
	void aReportWithWitnessesReplacesAPendingOneWithout() {
		this.fixture.suspect(TARGET, List.of(FailureDetectorFixture.SELF), List.of());
		this.fixture.advance(ACK_TIMEOUT);
		assertThat(acceptedOf(PLAIN, CONCLUSIVE)).containsExactly(CONCLUSIVE);
	}

	@Test
	void aReportAboutALaterIncarnationReplacesAPendingOne() {
		Rumor later = rumor(TARGET, MemberStatus.DEAD, 2).with(TWO_HOSTS);
		assertThat(acceptedOf(CONCLUSIVE, later)).containsExactly(later);
	}

	@Test
	void reportsAreDroppedWhileFourMebibytesAreHeld() {
		for (int i = 100; i < 228; i++) {
			this.fixture.add(uri(i));
			Rumor large = conclusiveReportOf32Kibibytes(uri(i));
			verify(large);
			verify(large);
		}
		verify(CONCLUSIVE);
		assertThat(this.steps).isEmpty();
		this.verifier.onAck(uri(100));
		verify(CONCLUSIVE);
		assertThat(this.steps).containsExactly(Step.SHORT_PING);
	}

	@Test
	void noReportIsAcceptedAfterTheNodeStops() {
		verify(CONCLUSIVE);
		this.verifier.stop();
		this.verifier.onFinalPingUnanswered(TARGET);
		assertThat(this.steps).containsExactly(Step.SHORT_PING);
	}

	@Override
	public void probe(Rumor rumor) {
		log(rumor, Step.FULL_PROBE);
	}

	@Override
	public void finalPing(Rumor rumor, boolean isShort) {
		log(rumor, isShort ? Step.SHORT_PING : Step.FULL_PING);
	}

	private void assertOnlyProbes() {
		this.verifier.onFinalPingUnanswered(TARGET);
		assertThat(this.steps).containsExactly(Step.FULL_PROBE);
	}

	private void verify(Rumor rumor) {
		this.verifier.verify(rumor, () -> log(rumor, Step.ACCEPTED));
	}

	/**
	 * Returns which of the given rumors are accepted if they all arrive while the node
	 * waits for the answer to its last ping of the target.
	 */
	private List<Rumor> acceptedOf(Rumor... reports) {
		List<Rumor> accepted = new ArrayList<>();
		for (Rumor report : reports) {
			this.verifier.verify(report, () -> accepted.add(report));
		}
		this.verifier.onFinalPingUnanswered(TARGET);
		return accepted;
	}

	private void log(Rumor rumor, Step step) {
		if (rumor.uri().equals(TARGET)) {
			this.steps.add(step);
		}
	}

	private void breakLifeline() {
		this.fixture.breakLifeline(TARGET);
		this.verifier.onLifelineBroken(TARGET);
	}

	private static Rumor conclusiveReportOf32Kibibytes(MemberUri member) {
		int overhead = conclusiveReport(member, 30_000).bytes() - 30_000;
		Rumor report = conclusiveReport(member, (32 << 10) - overhead);
		assertThat(report.bytes()).isEqualTo(32 << 10);
		return report;
	}

	private static Rumor conclusiveReport(MemberUri member, int payloadLength) {
		return rumor(member, MemberStatus.DEAD, 1, SwimTestData.payload("k", "x".repeat(payloadLength)))
			.with(TWO_HOSTS);
	}

	enum Step {

		FULL_PROBE, FULL_PING, SHORT_PING, ACCEPTED

	}

}
