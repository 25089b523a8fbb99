package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link DuplicateUriDetector} recognizes a second process with this node's
 * URI.
 */
class DuplicateUriDetectorTests {

	private static final MemberUri ME = uri(1);

	private static final long OTHER = 22;

	private static final Duration SECOND = Duration.ofSeconds(1);

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.IDENTITY))
		.build();

	/**
	 * Delivers no packets, so the detector sees only the rumors that a test passes in.
	 */
	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> this.options, ME);

	private final DuplicateUriDetector detector = this.context.newDuplicateUriDetector();

	@Test
	void processThatKeepsRaisingItsIncarnationIsADuplicate() {
		almostFind(OTHER);
		assertThat(this.detector.hasTwin()).isFalse();
		assertThat(mayTop(OTHER)).isTrue();
		assertThat(this.detector.hasTwin()).isTrue();
	}

	@Test
	void occasionalRumorsAboutAPredecessorAreNotADuplicate() {
		almostFind(OTHER);
		this.environment.time().advance(DuplicateUriDetector.QUIET.plus(SECOND));
		almostFind(OTHER);
		assertThat(this.detector.hasTwin()).isFalse();
	}

	@Test
	void evidenceIsCountedPerBootId() {
		for (long bootId = 100; bootId < 150; bootId++) {
			almostFind(bootId);
		}
		assertThat(this.detector.hasTwin()).isFalse();
	}

	@Test
	void duplicateIsDetectedAmongManyPredecessors() {
		for (long bootId = 100; bootId < 150; bootId++) {
			mayTop(bootId);
			mayTop(OTHER);
		}
		assertThat(this.detector.hasTwin()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void ownOrUnknownBootIdIsNotADuplicate(boolean named) {
		long bootId = named ? this.context.abilities().bootId() : Supplement.UNKNOWN;
		for (int i = 0; i < 10; i++) {
			assertThat(mayTop(bootId)).isTrue();
		}
		assertThat(this.detector.hasTwin()).isFalse();
	}

	@Test
	void detectionIsOffWithoutTheExtension() {
		this.options = MembershipOptions.REFERENCE;
		for (int i = 0; i < 10; i++) {
			assertThat(mayTop(OTHER)).isTrue();
		}
		assertThat(this.detector.hasTwin()).isFalse();
	}

	@Test
	void disablingTheExtensionClearsTheDuplicate() {
		find();
		this.options = MembershipOptions.REFERENCE;
		assertThat(this.detector.hasTwin()).isFalse();
		assertThat(mayTop(OTHER)).isTrue();
	}

	@Test
	void packetsFromAnotherProcessWithThisUriAreEvidence() {
		for (int i = 0; i < DuplicateUriDetector.PROOF; i++) {
			assertThat(this.detector.hasTwin()).isFalse();
			this.detector.lookForTwin(datagram(ME, OTHER));
		}
		assertThat(this.detector.hasTwin()).isTrue();
	}

	@Test
	void packetsFromThisProcessOrOtherUrisAreNotEvidence() {
		for (int i = 0; i < 10; i++) {
			this.detector.lookForTwin(datagram(ME, this.context.abilities().bootId()));
			this.detector.lookForTwin(datagram(uri(2), OTHER));
		}
		assertThat(this.detector.hasTwin()).isFalse();
	}

	@Test
	void onePacketCountsOnce() {
		for (int i = 1; i < DuplicateUriDetector.PROOF; i++) {
			this.detector.lookForTwin(datagram(ME, OTHER));
			this.detector.mayTop(aboutMe(OTHER), ME);
		}
		assertThat(this.detector.hasTwin()).isFalse();
	}

	@Test
	void refutationsOfADuplicateBackOff() {
		find();
		int topped = 0;
		for (int second = 0; second < 600; second++) {
			this.environment.time().advance(SECOND);
			topped += mayTop(OTHER) ? 1 : 0;
		}
		int pausesOf1To32Seconds = 6;
		int pausesOfAMinute = (600 - 63) / 60;
		assertThat(topped).isEqualTo(pausesOf1To32Seconds + pausesOfAMinute);
	}

	@Test
	void backoffAlsoAppliesToRumorsWithoutABootId() {
		find();
		assertThat(mayTop(Supplement.UNKNOWN)).isFalse();
	}

	@Test
	void duplicateIsClearedAfterAQuietPeriod() {
		find();
		this.environment.time().advance(DuplicateUriDetector.QUIET);
		assertThat(this.detector.hasTwin()).isTrue();
		this.environment.time().advance(SECOND);
		assertThat(this.detector.hasTwin()).isFalse();
		almostFind(OTHER);
		assertThat(this.detector.hasTwin()).isFalse();
	}

	private void find() {
		almostFind(OTHER);
		mayTop(OTHER);
	}

	private void almostFind(long bootId) {
		for (int i = 1; i < DuplicateUriDetector.PROOF; i++) {
			assertThat(mayTop(bootId)).isTrue();
		}
	}

	private boolean mayTop(long bootId) {
		return this.detector.mayTop(aboutMe(bootId), uri(2));
	}

	private static Message datagram(MemberUri sender, long bootId) {
		return new Message.Ping(sender, ProbeData.of(ME, ME, 1), List.of(aboutMe(bootId)));
	}

	private static Rumor aboutMe(long bootId) {
		return rumor(ME, MemberStatus.ALIVE, 5).with(Supplement.ofSelf(Supplement.UNKNOWN, bootId));
	}

}
