package io.membership.packet;

import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;
import static io.membership.MemberStatus.NON_DECRYPTABLE;
import static io.membership.MemberStatus.SUSPECT;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the precedence of rumors (SWIM §4.2) and for merging a {@link Rumor} into a
 * member table entry.
 */
class RumorTests {

	private final ExtensionFieldsInterner interner = new ExtensionFieldsInterner();

	@ParameterizedTest
	@MethodSource("allPairsOfStatuses")
	void lowerIncarnationNeverSupersedes(MemberStatus status, MemberStatus known) {
		assertThat(Rumor.supersedes(status, 4, known, 5)).isFalse();
	}

	@ParameterizedTest
	@MethodSource("allPairsOfStatuses")
	void higherIncarnationAlwaysSupersedes(MemberStatus status, MemberStatus known) {
		assertThat(Rumor.supersedes(status, 6, known, 5)).isTrue();
	}

	@ParameterizedTest
	@MethodSource("allPairsOfStatuses")
	void statusDecidesForEqualIncarnations(MemberStatus status, MemberStatus known) {
		assertThat(Rumor.supersedes(status, 5, known, 5)).isEqualTo(status.code() > known.code());
	}

	@Test
	void precedenceGrowsFromAliveToLeft() {
		assertThat(MemberStatus.values()).containsExactly(ALIVE, SUSPECT, DEAD, NON_DECRYPTABLE, LEFT);
	}

	@Test
	void maxIncarnationIsTheLargestExactLuaInteger() {
		assertThat(Rumor.MAX_INCARNATION).isEqualTo(9_007_199_254_740_991L);
	}

	@Test
	void tableEntriesShareExtensionFieldsButKeepTheirBootIds() {
		Rumor one = alive(1).with(RumorExtensionFields.ofSelf(3, 4));
		Rumor other = alive(2).with(RumorExtensionFields.ofSelf(3, RumorExtensionFields.MAX_BOOT_ID));
		Rumor knownOne = one.mergeInto(null, this.interner);
		Rumor knownOther = other.mergeInto(null, this.interner);
		assertThat(knownOther.extensionFields()).isSameAs(knownOne.extensionFields());
		assertThat(knownOne.bootId()).isEqualTo(4);
		assertThat(knownOther.bootId()).isEqualTo(RumorExtensionFields.MAX_BOOT_ID);
	}

	@Test
	void tableEntryEqualsTheOriginalRumor() {
		Rumor received = alive(1).with(RumorExtensionFields.ofSelf(3, 4));
		Rumor known = received.mergeInto(null, this.interner);
		assertThat(known).isEqualTo(received).hasSameHashCodeAs(received).isNotEqualTo(alive(1));
		assertThat(known).isNotEqualTo(alive(1).with(RumorExtensionFields.ofSelf(3, 5)))
			.isNotEqualTo(alive(1).with(RumorExtensionFields.ofSelf(2, 4)));
		assertThat(known.hasExtensionFields(RumorExtensionFields.ofSelf(3, 4))).isTrue();
		assertThat(known.hasExtensionFields(RumorExtensionFields.ofSelf(3, RumorExtensionFields.UNKNOWN))).isFalse();
		assertThat(known.with(RumorExtensionFields.NONE)).isEqualTo(alive(1));
		assertThat(known.withTimeToLive(7).withoutPayload().bootId()).isEqualTo(4);
	}

	@Test
	void mergeKeepsFieldsThatTheRumorOmits() {
		Rumor known = alive(1).with(RumorExtensionFields.ofSelf(3, 4).withKeys(List.of(5)))
			.mergeInto(null, this.interner);
		Rumor suspect = rumor(uri(1), SUSPECT, 1).with(RumorExtensionFields.ofSuspicion(List.of(uri(2)), List.of()));
		Rumor after = suspect.mergeInto(known, this.interner);
		assertThat(after.status()).isEqualTo(SUSPECT);
		assertThat(after.hasExtensionFields(RumorExtensionFields.ofSelf(3, 4).withKeys(List.of(5)))).isTrue();
		assertThat(after.extensionFields()).isSameAs(known.extensionFields());
	}

	@Test
	void mergingATableEntryReturnsTheSameInstance() {
		Rumor known = alive(1).with(RumorExtensionFields.ofSelf(3, 4)).mergeInto(null, this.interner);
		assertThat(known.mergeInto(null, this.interner)).isSameAs(known);
	}

	static Stream<Arguments> allPairsOfStatuses() {
		return Stream.of(MemberStatus.values())
			.flatMap((one) -> Stream.of(MemberStatus.values()).map((other) -> Arguments.of(one, other)));
	}

}
