package io.membership.swim.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a {@link Suspicion} tracks its suspecting members and its timeout.
 */
class SuspicionTests extends NoOpListeners {

	private static final Duration TIMEOUT = Duration.ofSeconds(3);

	private static final List<MemberUri> NO_MEMBERS = List.of();

	private static final MemberUri SUSPECT = uri(20);

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.REFUSAL_PROBE))
		.build();

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final MemberTable table = new ProtocolFixture(this.environment, () -> OPTIONS, uri(1), this).table();

	private final List<MemberUri> accused = new ArrayList<>();

	private final List<MemberUri> unrefuted = new ArrayList<>();

	private int incarnation;

	@Override
	public void onExpiring(MemberUri suspect) {
		this.table.suspicionOf(suspect).onFinalPingUnanswered();
	}

	@BeforeEach
	void addTenMembers() {
		IntStream.rangeClosed(1, 10).forEach((number) -> this.table.apply(alive(number), EVIDENCE));
	}

	@ParameterizedTest
	@CsvSource({ "false", "true" })
	void expiresExactlyAtTheTimeout(boolean overflows) {
		advanceSeconds(overflows ? untilOverflow() - 1 : 0);
		Suspicion suspicion = begin(NO_MEMBERS, NO_MEMBERS);
		this.environment.time().advance(TIMEOUT.minusNanos(1));
		assertThat(suspicion.isExpired()).isFalse();
		this.environment.time().advance(Duration.ofNanos(1));
		assertThat(suspicion.isExpired()).isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "0, 3", "1, 2", "3, 0", "4, 0" })
	void remainingTimeCountsDownToZero(int elapsed, int remaining) {
		advanceSeconds(untilOverflow() - 1);
		Suspicion suspicion = begin(NO_MEMBERS, NO_MEMBERS);
		advanceSeconds(elapsed);
		assertThat(suspicion.remaining()).hasSeconds(remaining);
	}

	@Test
	void eachSuspicionReportsItsOwnExpiry() {
		suspectOneEachSecond(3, 2, 4);
		advanceSeconds(1);
		assertThat(this.unrefuted).containsExactly(uri(3), uri(2));
		assertThat(this.table.suspicions()).extracting(Suspicion::suspect).containsExactly(uri(3), uri(2), uri(4));
	}

	@Test
	void endedSuspicionNeverExpires() {
		suspectOneEachSecond(2, 3);
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 2), EVIDENCE);
		this.table.remove(uri(3), EVIDENCE);
		advanceSeconds(9);
		assertThat(this.unrefuted).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "0", "2" })
	void signOfLifeRestartsTheTimeoutAndClearsOnlyRefusals(int refused) {
		Suspicion suspicion = begin(uris(3), uris(refused));
		advanceSeconds(2);
		this.table.recordAck(SUSPECT, null, null);
		assertThat(suspicion.remaining()).isEqualTo(TIMEOUT);
		assertThat(suspicion.age()).hasSeconds(2);
		assertThat(suspicion.suspectingMembers()).isEqualTo(uris(3));
		assertThat(suspicion.refused()).isEmpty();
	}

	@Test
	void signOfLifeOfAnAliveMemberStartsNoSuspicion() {
		this.table.recordAck(uri(2), null, null);
		assertThat(this.table.suspicions()).isEmpty();
	}

	@Test
	void extensionDelaysEverySuspicion() {
		suspectOneEachSecond(2, 3);
		this.table.suspicions().forEach((suspicion) -> suspicion.extend(Duration.ofSeconds(2)));
		advanceSeconds(3);
		assertThat(this.unrefuted).containsExactly(uri(2));
	}

	@Test
	void extensionIsLimitedToOneTimeout() {
		begin(NO_MEMBERS, NO_MEMBERS).extend(Duration.ofSeconds(60));
		advanceSeconds(6);
		assertThat(this.unrefuted).containsExactly(SUSPECT);
	}

	@Test
	void aPauseChangesNothingButTheTime() {
		Suspicion suspicion = begin(uris(3), uris(2));
		suspicion.extend(Duration.ofNanos(7));
		assertThat(suspicion.remaining()).isEqualTo(OPTIONS.refusedTimeout().plusNanos(7));
		assertThat(suspicion.age()).isZero();
		assertThat(suspicion.suspectingMembers()).isEqualTo(uris(3));
		assertThat(suspicion.refused()).isEqualTo(uris(2));
	}

	@ParameterizedTest
	@CsvSource({ "0, 0", "1, 0", "2, 1", "3, 2", "4, 3", "7, 3" })
	void additionalSuspectingMembersCountAsConfirmations(int suspectingMembers, int confirmations) {
		assertThat(begin(uris(suspectingMembers), NO_MEMBERS).confirmations()).isEqualTo(confirmations);
	}

	@Test
	void suspectingMembersBeyondTheUsefulNumberAreDropped() {
		assertThat(begin(uris(7), NO_MEMBERS).suspectingMembers()).isEqualTo(uris(4));
		assertThat(confirm(List.of(uri(9)), NO_MEMBERS)).isFalse();
	}

	@Test
	void eachSuspectingMemberCountsOnce() {
		assertThat(begin(List.of(uri(1), uri(1), uri(1)), NO_MEMBERS).confirmations()).isZero();
		assertThat(confirm(uris(1), NO_MEMBERS)).isFalse();
	}

	@Test
	void suspectAndNonMembersCannotConfirm() {
		assertThat(begin(List.of(uri(1), SUSPECT, uri(99), uri(3)), NO_MEMBERS).suspectingMembers())
			.containsExactly(uri(1), uri(3));
	}

	@Test
	void confirmationDoesNotRestartTheTimeout() {
		Suspicion suspicion = begin(uris(1), NO_MEMBERS);
		assertThat(suspicion.suspectingMembers()).containsExactly(uri(1));
		advanceSeconds(1);
		assertThat(confirm(List.of(uri(6)), NO_MEMBERS)).isTrue();
		assertThat(suspicion.suspectingMembers()).containsExactly(uri(1), uri(6));
		assertThat(suspicion.remaining()).hasSeconds(2);
	}

	@Test
	void aliveMemberHasNoSuspicion() {
		assertThat(this.table.suspicionOf(uri(2))).isNull();
		assertThat(this.table.suspicions()).isEmpty();
	}

	@Test
	void newSuspicionDiscardsEarlierSuspectingMembers() {
		begin(uris(2), NO_MEMBERS);
		assertThat(begin(List.of(uri(7)), NO_MEMBERS).suspectingMembers()).containsExactly(uri(7));
	}

	@ParameterizedTest
	@CsvSource({ "0, false", "1, false", "2, true", "3, true" })
	void refusalRequiresTwoWitnesses(int refused, boolean expected) {
		assertThat(begin(NO_MEMBERS, uris(refused)).isPortClosed()).isEqualTo(expected);
	}

	@Test
	void refusedWitnessesAreAddedToAFullList() {
		Suspicion suspicion = begin(uris(4), NO_MEMBERS);
		confirm(NO_MEMBERS, List.of(uri(8), uri(9), uri(10)));
		assertThat(suspicion.refused()).containsExactly(uri(8), uri(9));
		assertThat(suspicion.suspectingMembers()).hasSize(6).contains(uri(8), uri(9));
	}

	@Test
	void shortTimeoutStartsWhenTheRefusalIsConfirmed() {
		Suspicion suspicion = begin(uris(1), NO_MEMBERS);
		advanceSeconds(1);
		confirm(uris(1), uris(1));
		assertThat(suspicion.silence()).hasSeconds(1);
		advanceSeconds(1);
		confirm(uris(2), uris(2));
		assertThat(suspicion.silence()).isZero();
		advanceSeconds(1);
		confirm(uris(4), uris(3));
		assertThat(suspicion.silence()).hasSeconds(1);
	}

	@Test
	void listenerIsNotifiedOfEachNewSuspectingMember() {
		begin(uris(1), NO_MEMBERS);
		confirm(uris(2), NO_MEMBERS);
		confirm(uris(2), NO_MEMBERS);
		assertThat(this.accused).containsExactly(SUSPECT, SUSPECT);
	}

	@Nested
	class Timeout {

		/**
		 * The expected values come from the test {@code
		 * TestSuspicion_remainingSuspicionTime} of HashiCorp's memberlist.
		 */
		@ParameterizedTest
		@CsvSource({ "0, 2000, 30000, 30000", "1, 2000, 30000, 16000", "2, 2000, 30000, 7810", "3, 2000, 30000, 2000",
				"4, 2000, 30000, 2000", "0, 3000, 18000, 18000", "1, 3000, 18000, 10500", "3, 3000, 18000, 3000",
				"0, 3000, 3000, 3000", "3, 3000, 3000, 3000", "0, 3000, 2000, 3000" })
		void shrinksWithMoreConfirmations(int confirmations, int shortest, int longest, int expected) {
			assertThat(Suspicion.timeout(confirmations, Duration.ofMillis(shortest), Duration.ofMillis(longest)))
				.isCloseTo(Duration.ofMillis(expected), Duration.ofMillis(10));
		}

		@Test
		void equalsTheMinimumWithAllConfirmations() {
			assertThat(Suspicion.timeout(3, TIMEOUT, TIMEOUT.multipliedBy(6))).isEqualTo(TIMEOUT);
		}

	}

	@Override
	public void onConfirmed(Suspicion suspicion) {
		this.accused.add(suspicion.suspect());
	}

	@Override
	public void onExpired(MemberUri suspect) {
		this.unrefuted.add(suspect);
	}

	private Suspicion begin(List<MemberUri> suspectingMembers, List<MemberUri> refused) {
		this.table.apply(rumor(SUSPECT, MemberStatus.SUSPECT, ++this.incarnation)
			.with(RumorExtensionFields.ofSuspicion(suspectingMembers, refused)), EVIDENCE);
		return this.table.suspicionOf(SUSPECT);
	}

	private boolean confirm(List<MemberUri> suspectingMembers, List<MemberUri> refused) {
		return this.table.suspicionOf(SUSPECT).confirm(RumorExtensionFields.ofSuspicion(suspectingMembers, refused));
	}

	private void suspectOneEachSecond(int... members) {
		for (int member : members) {
			this.table.apply(rumor(uri(member), MemberStatus.SUSPECT, 1), EVIDENCE);
			advanceSeconds(1);
		}
	}

	private long untilOverflow() {
		return Duration.ofNanos(Long.MAX_VALUE - this.environment.nanoTime()).toSeconds();
	}

	private void advanceSeconds(long seconds) {
		this.environment.time().advance(Duration.ofSeconds(seconds));
	}

	private static List<MemberUri> uris(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(SwimTestData::uri).toList();
	}

}
