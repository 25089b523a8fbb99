package io.membership.swim.state;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the tombstones that {@link DepartedMembers} keeps for reaped members.
 */
class TombstonesTests {

	/** A start time that makes the nanosecond clock overflow during the tests. */
	private static final long START_NANOS = Long.MAX_VALUE - 5;

	private static final Duration LIFETIME = Duration.ofNanos(10);

	private long now = START_NANOS;

	private final DepartedMembers departed = new DepartedMembers(() -> this.now);

	@ParameterizedTest
	@CsvSource({ "ALIVE, 5, true", "SUSPECT, 5, true", "DEAD, 5, true", "LEFT, 4, true", "ALIVE, 1, true",
			"LEFT, 5, true", "LEFT, 6, false", "NON_DECRYPTABLE, 5, false", "ALIVE, 6, false", "DEAD, 6, false" })
	void onlyNewerRumorsAreAccepted(MemberStatus status, long incarnation, boolean refused) {
		at(0).addTombstone(rumor(uri(2), MemberStatus.DEAD, 5));
		assertThat(at(0).rejectIfTombstoned(rumor(uri(2), status, incarnation))).isEqualTo(refused);
	}

	@Test
	void rumorsAboutOtherMembersAreAccepted() {
		at(0).addTombstone(rumor(uri(2), MemberStatus.DEAD, 5));
		assertThat(at(0).rejectIfTombstoned(rumor(uri(3), MemberStatus.ALIVE, 1))).isFalse();
	}

	@Test
	void tombstoneKeepsStatusAndIncarnation() {
		at(0).addTombstone(rumor(uri(2), MemberStatus.LEFT, 5));
		assertThat(this.departed.tombstoneOf(uri(2))).isEqualTo(rumor(uri(2), MemberStatus.LEFT, 5));
		assertThat(this.departed.rejectIfTombstoned(rumor(uri(2), MemberStatus.ALIVE, 6))).isFalse();
	}

	@Test
	void tombstoneDropsPayloadAndExtensionFields() {
		at(0).addTombstone(
				new Rumor(uri(2), MemberStatus.DEAD, 5, payload("k", "v"), 7, RumorExtensionFields.ofSelf(1, 2)));
		assertThat(this.departed.tombstoneOf(uri(2))).isEqualTo(rumor(uri(2), MemberStatus.DEAD, 5));
	}

	@Test
	void tombstonesExpire() {
		at(0).addTombstone(rumor(uri(2), MemberStatus.DEAD, 5));
		at(1).addTombstone(rumor(uri(3), MemberStatus.DEAD, 5));
		at(9).expireTombstones(LIFETIME);
		assertThat(this.departed.tombstones()).isEqualTo(2);
		at(10).expireTombstones(LIFETIME);
		assertThat(this.departed.tombstoneOf(uri(2))).isNull();
		assertThat(this.departed.tombstones()).isEqualTo(1);
	}

	@Test
	void rejectingARumorRenewsTheTombstone() {
		at(0).addTombstone(rumor(uri(2), MemberStatus.DEAD, 5));
		at(0).addTombstone(rumor(uri(3), MemberStatus.DEAD, 5));
		at(8).rejectIfTombstoned(rumor(uri(2), MemberStatus.DEAD, 5));
		at(17).expireTombstones(LIFETIME);
		assertThat(this.departed.tombstoneOf(uri(2))).isNotNull();
		assertThat(this.departed.tombstoneOf(uri(3))).isNull();
		at(18).expireTombstones(LIFETIME);
		assertThat(this.departed.tombstones()).isZero();
	}

	@Test
	void lookupDoesNotRenewTheTombstone() {
		at(0).addTombstone(rumor(uri(2), MemberStatus.DEAD, 5));
		at(5).tombstoneOf(uri(2));
		at(10).expireTombstones(LIFETIME);
		assertThat(this.departed.tombstones()).isZero();
	}

	@Test
	void leastRecentlyUsedTombstoneIsEvictedAtTheLimit() {
		for (int i = 0; i < DepartedMembers.MAX_TOMBSTONES; i++) {
			at(0).addTombstone(rumor(uri(i), MemberStatus.DEAD, 1));
		}
		at(0).rejectIfTombstoned(rumor(uri(0), MemberStatus.DEAD, 1));
		at(0).addTombstone(rumor(uri(DepartedMembers.MAX_TOMBSTONES), MemberStatus.DEAD, 1));
		assertThat(this.departed.tombstones()).isEqualTo(DepartedMembers.MAX_TOMBSTONES);
		assertThat(this.departed.tombstoneOf(uri(0))).isNotNull();
		assertThat(this.departed.tombstoneOf(uri(1))).isNull();
	}

	private DepartedMembers at(long nanos) {
		this.now = START_NANOS + nanos;
		return this.departed;
	}

}
