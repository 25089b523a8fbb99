package io.membership.swim.state;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.Member;
import io.membership.MemberIncarnationChangedEvent;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MembershipEvent;
import io.membership.packet.Payload;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import io.membership.test.ManualClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static io.membership.swim.SwimTestData.EMPTY;
import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests how {@link MemberTable} merges rumors and which events it publishes.
 */
class MemberTableTests {

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final MemberTable table = SwimTestData.fixture(this.environment).table();

	@BeforeEach
	void addLocalMember() {
		this.table.apply(alive(1), EVIDENCE);
		this.environment.events().clear();
	}

	@ParameterizedTest
	@MethodSource("everyRumorOnEverythingKnown")
	void rumorIsAcceptedOnlyIfItSupersedesTheKnownState(MemberStatus known, MemberStatus received, long incarnation) {
		this.table.apply(rumor(uri(2), known, 5), EVIDENCE);
		boolean newer = incarnation > 5 || (incarnation == 5 && received.code() > known.code());
		boolean accepted = this.table.apply(rumor(uri(2), received, incarnation), EVIDENCE);
		Member member = published(2);
		assertThat(new Object[] { accepted, member.status(), member.incarnation() }).containsExactly(newer,
				newer ? received : known, newer ? incarnation : 5L);
	}

	static Stream<Arguments> everyRumorOnEverythingKnown() {
		return Stream.of(MemberStatus.values())
			.flatMap((known) -> Stream.of(MemberStatus.values())
				.flatMap((received) -> Stream.of(4L, 5L, 6L)
					.map((incarnation) -> Arguments.of(known, received, incarnation))));
	}

	@ParameterizedTest
	@EnumSource
	void rumorAboutAnUnknownMemberIsAccepted(MemberStatus status) {
		this.table.apply(rumor(uri(2), status, 7), EVIDENCE);
		assertThat(published(2).status()).isEqualTo(status);
	}

	@Nested
	class Payloads {

		@Test
		void rumorWithoutPayloadKeepsTheKnownPayload() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 1), EVIDENCE);
			assertThat(published(2).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void rumorWithoutPayloadKeepsTheKnownPayloadInAHigherIncarnation() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 9), EVIDENCE);
			assertThat(published(2).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void aPayloadIsReplacedAndNotMerged() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			adopt(MemberStatus.ALIVE, 2, payload("other", 1));
			assertThat(published(2).payload()).isEqualTo(Map.of("other", 1L));
		}

		@Test
		void anEmptyPayloadClears() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			adopt(MemberStatus.ALIVE, 2, EMPTY);
			assertThat(published(2).payload()).isEmpty();
		}

		@Test
		void anotherPayloadInTheSameIncarnationIsIgnored() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			adopt(MemberStatus.ALIVE, 1, payload("k", "w"));
			assertThat(published(2).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void payloadWithABootIdReplacesOneThatCameWithoutIt() {
			adopt(MemberStatus.ALIVE, 2, payload("k", "relayed"));
			for (String value : List.of("own", "another")) {
				MemberTableTests.this.table.apply(
						rumor(uri(2), MemberStatus.ALIVE, 2).withPayload(payload("k", value)).withBootId(7), EVIDENCE);
			}
			assertThat(published(2).payload()).isEqualTo(Map.of("k", "own"));
		}

		@Test
		void thePayloadOfAnOldRumorIsIgnored() {
			adopt(MemberStatus.ALIVE, 5, payload("k", "v"));
			adopt(MemberStatus.LEFT, 4, payload("k", "w"));
			assertThat(published(2).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void aMemberWithoutPayloadShowsNone() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(published(2).payload()).isEmpty();
		}

	}

	@Nested
	class Events {

		@Test
		void aNewMemberHasNoPreviousStatus() {
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.DEAD, 3), EVIDENCE);
			assertThat(events()).containsExactly(new MemberStatusChangedEvent(published(2), null, EVIDENCE));
		}

		@Test
		void aNewMemberWithPayloadIsOneEvent() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			assertThat(events()).containsExactly(new MemberStatusChangedEvent(published(2), null, EVIDENCE));
		}

		@Test
		void statusEventHasThePreviousStatusAndTheEvidence() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			Evidence evidence = Evidence.reported(Cause.RUMOR, uri(3));
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 1), evidence);
			assertThat(lastEvent()).isEqualTo(new MemberStatusChangedEvent(published(2), MemberStatus.ALIVE, evidence));
		}

		@Test
		void payloadEventHasThePreviousPayload() {
			adopt(MemberStatus.ALIVE, 1, payload("k", "v"));
			adopt(MemberStatus.ALIVE, 2, payload("k", "w"));
			assertThat(lastEvent()).isEqualTo(new MemberPayloadChangedEvent(published(2), Map.of("k", "v"), EVIDENCE));
		}

		@Test
		void statusEventPrecedesPayloadEvent() {
			adopt(MemberStatus.DEAD, 1, payload("k", "v"));
			events().clear();
			adopt(MemberStatus.ALIVE, 2, payload("k", "w"));
			assertThat(events()).containsExactly(
					new MemberStatusChangedEvent(published(2), MemberStatus.DEAD, EVIDENCE),
					new MemberPayloadChangedEvent(published(2), Map.of("k", "v"), EVIDENCE));
		}

		@Test
		void incarnationChangeAlonePublishesAnEvent() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 4), EVIDENCE);
			assertThat(lastEvent()).isEqualTo(new MemberIncarnationChangedEvent(published(2), 1, EVIDENCE));
		}

		@Test
		void duplicateRumorPublishesNoEvent() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			events().clear();
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(events()).isEmpty();
		}

		@Test
		void answeredProbePublishesNoEvent() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			events().clear();
			recordAck(2, Duration.ofMillis(3));
			assertThat(events()).isEmpty();
		}

		private List<MembershipEvent> events() {
			return MemberTableTests.this.environment.events();
		}

		private MembershipEvent lastEvent() {
			return events().get(events().size() - 1);
		}

	}

	@Nested
	class Measurements {

		@Test
		void timestampIsTheTimeOfTheLastUpdate() {
			time().advance(Duration.ofSeconds(2));
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(published(2).timestamp()).isEqualTo(instant(time().micros()));
		}

		@Test
		void anAnsweredProbeRenewsTheTimestamp() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			time().advance(Duration.ofSeconds(2));
			recordAck(2, null);
			assertThat(published(2).timestamp()).isEqualTo(instant(time().micros()));
		}

		@Test
		void duplicateRumorDoesNotRenewTheTimestamp() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			Instant before = published(2).timestamp();
			time().advance(Duration.ofSeconds(2));
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(published(2).timestamp()).isEqualTo(before);
		}

		@Test
		void theClockDeltaIsUnknownAtFirst() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(published(2).clockDelta()).isNull();
		}

		@Test
		void answeredProbeSetsTheClockDelta() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			recordAck(2, Duration.ofNanos(-1500));
			assertThat(published(2).clockDelta()).isEqualTo(Duration.ofNanos(-1500));
		}

		@Test
		void anAnswerWithoutATimeKeepsTheClockDelta() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			recordAck(2, Duration.ofMillis(3));
			recordAck(2, null);
			assertThat(published(2).clockDelta()).isEqualTo(Duration.ofMillis(3));
		}

		@Test
		void updateKeepsTheClockDelta() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			recordAck(2, Duration.ofMillis(3));
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 1), EVIDENCE);
			assertThat(published(2).clockDelta()).isEqualTo(Duration.ofMillis(3));
		}

		@Test
		void theRoundTripTimeIsUnknownAtFirst() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			recordAck(2, Duration.ofMillis(3));
			assertThat(published(2).roundTripTime()).isNull();
		}

		@Test
		void roundTripsAreSmoothed() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			answeredAfter(Duration.ofMillis(8));
			answeredAfter(Duration.ofMillis(16));
			recordAck(2, null);
			assertThat(published(2).roundTripTime()).isEqualTo(Duration.ofMillis(9));
		}

		@Test
		void reAddedMemberHasNoRoundTripTime() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			answeredAfter(Duration.ofMillis(8));
			MemberTableTests.this.table.remove(uri(2), EVIDENCE);
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(published(2).roundTripTime()).isNull();
		}

		private void answeredAfter(Duration roundTrip) {
			MemberTableTests.this.table.recordAck(uri(2), null, roundTrip);
		}

		private ManualClock time() {
			return MemberTableTests.this.environment.time();
		}

		private static Instant instant(long micros) {
			return Instant.EPOCH.plusNanos(micros * 1000);
		}

	}

	@Nested
	class Removal {

		@Test
		void removedMemberLeavesTheMemberList() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			MemberTableTests.this.table.remove(uri(2), EVIDENCE);
			assertThat(MemberTableTests.this.environment.members()).containsOnlyKeys(uri(1));
		}

		@Test
		void aRemovalIsAnEventWithTheLastState() {
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			Member last = published(2);
			MemberTableTests.this.table.remove(uri(2), EVIDENCE);
			assertThat(MemberTableTests.this.environment.events()).endsWith(new MemberRemovedEvent(last, EVIDENCE));
		}

		@Test
		void removingAnUnknownMemberReturnsFalse() {
			assertThat(MemberTableTests.this.table.remove(uri(2), EVIDENCE)).isFalse();
		}

		@Test
		void thisNodeIsNeverRemoved() {
			assertThat(MemberTableTests.this.table.remove(uri(1), EVIDENCE)).isFalse();
		}

		@Test
		void aRemovedMemberComesBackWithAnyRumor() {
			MemberTableTests.this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 9), EVIDENCE);
			MemberTableTests.this.table.remove(uri(2), EVIDENCE);
			MemberTableTests.this.table.apply(alive(2), EVIDENCE);
			assertThat(published(2).incarnation()).isEqualTo(1);
		}

	}

	@Nested
	class AllowedMembers {

		private final MemberTable table = MemberTableTests.this.table;

		@BeforeEach
		void allowTwo() {
			for (int i = 2; i <= 4; i++) {
				this.table.apply(alive(i), EVIDENCE);
			}
			this.table.setAllowedMembers(List.of(uri(2)));
		}

		@Test
		void unlistedMembersExceptThisNodeAreRemovedImmediately() {
			assertThat(MemberTableTests.this.environment.members()).containsOnlyKeys(uri(1), uri(2));
		}

		@ParameterizedTest
		@EnumSource(names = { "ALIVE", "NON_DECRYPTABLE" })
		void unlistedMemberIsAddedAgainWithStatus(MemberStatus status) {
			this.table.apply(rumor(uri(3), status, 1), EVIDENCE);
			assertThat(published(3).status()).isEqualTo(status);
		}

		@ParameterizedTest
		@EnumSource(names = { "SUSPECT", "DEAD", "LEFT" })
		void unlistedMemberIsRemovedWithStatus(MemberStatus status) {
			this.table.apply(alive(3), EVIDENCE);
			this.table.apply(rumor(uri(3), status, 1), EVIDENCE);
			assertThat(MemberTableTests.this.environment.members()).doesNotContainKey(uri(3));
		}

		@Test
		void unlistedDeadMemberReturnsOnlyWithANewerIncarnation() {
			this.table.apply(rumor(uri(3), MemberStatus.DEAD, 5), EVIDENCE);
			assertThat(this.table.apply(rumor(uri(3), MemberStatus.ALIVE, 5), EVIDENCE)).isFalse();
			assertThat(this.table.apply(rumor(uri(3), MemberStatus.ALIVE, 6), EVIDENCE)).isTrue();
		}

		@Test
		void removalOfAnUnlistedMemberCountsAsAnUpdate() {
			this.table.apply(alive(3), EVIDENCE);
			assertThat(this.table.apply(rumor(uri(3), MemberStatus.DEAD, 1), EVIDENCE)).isTrue();
		}

		@Test
		void removalOfAnUnlistedMemberReportsItsCause() {
			this.table.apply(alive(3), EVIDENCE);
			this.table.apply(rumor(uri(3), MemberStatus.DEAD, 1), EVIDENCE);
			List<MembershipEvent> events = MemberTableTests.this.environment.events();
			assertThat(events.get(events.size() - 1).evidence()).isEqualTo(Evidence.own(Cause.NOT_ALLOWED));
		}

		@Test
		void outdatedRumorRemovesNoMember() {
			this.table.apply(rumor(uri(3), MemberStatus.ALIVE, 5), EVIDENCE);
			this.table.apply(rumor(uri(3), MemberStatus.DEAD, 4), EVIDENCE);
			assertThat(published(3).status()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void listedMemberMayHaveAnyStatus() {
			this.table.apply(rumor(uri(2), MemberStatus.DEAD, 1), EVIDENCE);
			assertThat(published(2).status()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void thisNodeMayHaveAnyStatusWithoutBeingListed() {
			this.table.apply(rumor(uri(1), MemberStatus.SUSPECT, 1), EVIDENCE);
			assertThat(published(1).status()).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void emptyListAllowsAllMembers() {
			this.table.setAllowedMembers(List.of());
			this.table.apply(rumor(uri(3), MemberStatus.DEAD, 1), EVIDENCE);
			assertThat(published(3).status()).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Test
	void shuffleContainsEveryMatchingMemberOnce() {
		for (int i = 2; i <= 20; i++) {
			this.table.apply(rumor(uri(i), (i % 2 == 0) ? MemberStatus.ALIVE : MemberStatus.DEAD, 1), EVIDENCE);
		}
		assertThat(this.table.shuffled((known) -> known.status() == MemberStatus.DEAD)).hasSize(9)
			.doesNotHaveDuplicates();
	}

	@Test
	void onlyAnotherAliveMemberEndsIsolation() {
		this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 1), EVIDENCE);
		boolean withASuspect = this.table.hasAlivePeer();
		this.table.apply(alive(3), EVIDENCE);
		assertThat(new boolean[] { withASuspect, this.table.hasAlivePeer() }).containsExactly(false, true);
	}

	@Test
	void selfThrowsIfTheTableLacksThisNode() {
		MemberTable empty = SwimTestData.fixture(this.environment).table();
		assertThatExceptionOfType(IllegalStateException.class).isThrownBy(empty::self);
	}

	private void adopt(MemberStatus status, long incarnation, Payload payload) {
		this.table.apply(rumor(uri(2), status, incarnation, payload), EVIDENCE);
	}

	private void recordAck(int number, Duration clockDelta) {
		assertThat(this.table.get(uri(number))).isNotNull();
		this.table.recordAck(uri(number), clockDelta, null);
	}

	private Member published(int number) {
		return this.environment.members().get(uri(number));
	}

}
