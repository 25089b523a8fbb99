package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a {@link Suspicion} tracks its suspecting members and its timeout.
 */
class SuspicionTests extends Unwired {

	private static final Duration TIMEOUT = Duration.ofSeconds(3);

	private static final List<MemberUri> NOBODY = List.of();

	private static final MemberUri SUSPECT = uri(20);

	private static final MembershipOptions EXACT = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.REFUSAL_PROBE))
		.build();

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final MemberTable table = new ProtocolFixture(this.environment, () -> EXACT, uri(1), this).table();

	private final List<MemberUri> accused = new ArrayList<>();

	private final List<MemberUri> unrefuted = new ArrayList<>();

	private int incarnation;

	@Override
	public void expiring(MemberUri suspect) {
		this.table.suspicionOf(suspect).finalPingUnanswered();
	}

	@BeforeEach
	void knowTen() {
		IntStream.rangeClosed(1, 10).forEach((number) -> this.table.adopt(alive(number), EVIDENCE));
	}

	@ParameterizedTest
	@CsvSource({ "false", "true" })
	void expiresExactlyAtTheTimeout(boolean overflows) {
		pass(overflows ? untilOverflow() - 1 : 0);
		Suspicion suspicion = begin(NOBODY, NOBODY);
		this.environment.time().advance(TIMEOUT.minusNanos(1));
		assertThat(suspicion.isOver()).isFalse();
		this.environment.time().advance(Duration.ofNanos(1));
		assertThat(suspicion.isOver()).isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "0, 3", "1, 2", "3, 0", "4, 0" })
	void remainingTimeCountsDownToZero(int elapsed, int remaining) {
		pass(untilOverflow() - 1);
		Suspicion suspicion = begin(NOBODY, NOBODY);
		pass(elapsed);
		assertThat(suspicion.remaining()).hasSeconds(remaining);
	}

	@Test
	void eachSuspicionReportsItsOwnExpiry() {
		suspectOneEachSecond(3, 2, 4);
		pass(1);
		assertThat(this.unrefuted).containsExactly(uri(3), uri(2));
		assertThat(this.table.suspicions()).extracting(Suspicion::suspect).containsExactly(uri(3), uri(2), uri(4));
	}

	@Test
	void endedSuspicionNeverExpires() {
		suspectOneEachSecond(2, 3);
		this.table.adopt(rumor(uri(2), MemberStatus.ALIVE, 2), EVIDENCE);
		this.table.remove(uri(3), EVIDENCE);
		pass(9);
		assertThat(this.unrefuted).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "0", "2" })
	void signOfLifeRestartsTheTimeoutAndClearsOnlyRefusals(int refused) {
		Suspicion suspicion = begin(uris(3), uris(refused));
		pass(2);
		this.table.noteSignOfLife(SUSPECT, null, null);
		assertThat(suspicion.remaining()).isEqualTo(TIMEOUT);
		assertThat(suspicion.age()).hasSeconds(2);
		assertThat(suspicion.accusers()).isEqualTo(uris(3));
		assertThat(suspicion.refused()).isEmpty();
	}

	@Test
	void signOfLifeOfAnAliveMemberStartsNoSuspicion() {
		this.table.noteSignOfLife(uri(2), null, null);
		assertThat(this.table.suspicions()).isEmpty();
	}

	@Test
	void extensionDelaysEverySuspicion() {
		suspectOneEachSecond(2, 3);
		this.table.suspicions().forEach((suspicion) -> suspicion.extend(Duration.ofSeconds(2)));
		pass(3);
		assertThat(this.unrefuted).containsExactly(uri(2));
	}

	@Test
	void extensionIsLimitedToOneTimeout() {
		begin(NOBODY, NOBODY).extend(Duration.ofSeconds(60));
		pass(6);
		assertThat(this.unrefuted).containsExactly(SUSPECT);
	}

	@Test
	void aPauseChangesNothingButTheTime() {
		Suspicion suspicion = begin(uris(3), uris(2));
		suspicion.extend(Duration.ofNanos(7));
		assertThat(suspicion.remaining()).isEqualTo(EXACT.refusedTimeout().plusNanos(7));
		assertThat(suspicion.age()).isZero();
		assertThat(suspicion.accusers()).isEqualTo(uris(3));
		assertThat(suspicion.refused()).isEqualTo(uris(2));
	}

	@ParameterizedTest
	@CsvSource({ "0, 0", "1, 0", "2, 1", "3, 2", "4, 3", "7, 3" })
	void additionalSuspectingMembersCountAsConfirmations(int accusers, int confirmations) {
		assertThat(begin(uris(accusers), NOBODY).confirmations()).isEqualTo(confirmations);
	}

	@Test
	void suspectingMembersBeyondTheUsefulNumberAreDropped() {
		assertThat(begin(uris(7), NOBODY).accusers()).isEqualTo(uris(4));
		assertThat(confirm(List.of(uri(9)), NOBODY)).isFalse();
	}

	@Test
	void eachSuspectingMemberCountsOnce() {
		assertThat(begin(List.of(uri(1), uri(1), uri(1)), NOBODY).confirmations()).isZero();
		assertThat(confirm(uris(1), NOBODY)).isFalse();
	}

	@Test
	void suspectAndNonMembersCannotConfirm() {
		assertThat(begin(List.of(uri(1), SUSPECT, uri(99), uri(3)), NOBODY).accusers()).containsExactly(uri(1), uri(3));
	}

	@Test
	void confirmationDoesNotRestartTheTimeout() {
		Suspicion suspicion = begin(uris(1), NOBODY);
		assertThat(suspicion.accusers()).containsExactly(uri(1));
		pass(1);
		assertThat(confirm(List.of(uri(6)), NOBODY)).isTrue();
		assertThat(suspicion.accusers()).containsExactly(uri(1), uri(6));
		assertThat(suspicion.remaining()).hasSeconds(2);
	}

	@Test
	void aliveMemberHasNoSuspicion() {
		assertThat(this.table.suspicionOf(uri(2))).isNull();
		assertThat(this.table.suspicions()).isEmpty();
	}

	@Test
	void newSuspicionDiscardsEarlierSuspectingMembers() {
		begin(uris(2), NOBODY);
		assertThat(begin(List.of(uri(7)), NOBODY).accusers()).containsExactly(uri(7));
	}

	@ParameterizedTest
	@CsvSource({ "0, false", "1, false", "2, true", "3, true" })
	void refusalRequiresTwoWitnesses(int refused, boolean believed) {
		assertThat(begin(NOBODY, uris(refused)).isRefused()).isEqualTo(believed);
	}

	@Test
	void refusedWitnessesAreAddedToAFullList() {
		Suspicion suspicion = begin(uris(4), NOBODY);
		confirm(NOBODY, List.of(uri(8), uri(9), uri(10)));
		assertThat(suspicion.refused()).containsExactly(uri(8), uri(9));
		assertThat(suspicion.accusers()).hasSize(6).contains(uri(8), uri(9));
	}

	@Test
	void shortTimeoutStartsWhenTheRefusalIsConfirmed() {
		Suspicion suspicion = begin(uris(1), NOBODY);
		long begun = this.environment.nanoTime();
		pass(1);
		confirm(uris(1), uris(1));
		assertThat(suspicion.sinceNanos()).isEqualTo(begun);
		pass(1);
		long refused = this.environment.nanoTime();
		confirm(uris(2), uris(2));
		assertThat(suspicion.sinceNanos()).isEqualTo(refused);
		pass(1);
		confirm(uris(4), uris(3));
		assertThat(suspicion.sinceNanos()).isEqualTo(refused);
	}

	@Test
	void listenerIsNotifiedOfEachNewSuspectingMember() {
		begin(uris(1), NOBODY);
		confirm(uris(2), NOBODY);
		confirm(uris(2), NOBODY);
		assertThat(this.accused).containsExactly(SUSPECT, SUSPECT);
	}

	@Nested
	class TheTimeout {

		/** The values of memberlist's {@code TestSuspicion_remainingSuspicionTime}. */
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
	public void accused(Suspicion suspicion) {
		this.accused.add(suspicion.suspect());
	}

	@Override
	public void unrefuted(MemberUri suspect) {
		this.unrefuted.add(suspect);
	}

	private Suspicion begin(List<MemberUri> accusers, List<MemberUri> refused) {
		this.table.adopt(
				rumor(SUSPECT, MemberStatus.SUSPECT, ++this.incarnation).with(Supplement.ofAccusers(accusers, refused)),
				EVIDENCE);
		return this.table.suspicionOf(SUSPECT);
	}

	private boolean confirm(List<MemberUri> accusers, List<MemberUri> refused) {
		return this.table.suspicionOf(SUSPECT).confirm(Supplement.ofAccusers(accusers, refused));
	}

	private void suspectOneEachSecond(int... members) {
		for (int member : members) {
			this.table.adopt(rumor(uri(member), MemberStatus.SUSPECT, 1), EVIDENCE);
			pass(1);
		}
	}

	private long untilOverflow() {
		return Duration.ofNanos(Long.MAX_VALUE - this.environment.nanoTime()).toSeconds();
	}

	private void pass(long seconds) {
		this.environment.time().advance(Duration.ofSeconds(seconds));
	}

	private static List<MemberUri> uris(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(Samples::uri).toList();
	}

}
