package io.membership.swim;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.MemberStatus;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.payload;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the tombstones that {@link Gone} keeps for reaped members.
 */
class TombstonesTests {

	/** A start time that makes the nanosecond clock overflow during the tests. */
	private static final long BEGIN = Long.MAX_VALUE - 5;

	private static final Duration LIFETIME = Duration.ofNanos(10);

	private long now = BEGIN;

	private final Gone gone = new Gone(() -> this.now);

	@ParameterizedTest
	@CsvSource({ "ALIVE, 5, true", "SUSPECT, 5, true", "DEAD, 5, true", "LEFT, 4, true", "ALIVE, 1, true",
			"LEFT, 5, false", "NON_DECRYPTABLE, 5, false", "ALIVE, 6, false", "DEAD, 6, false" })
	void onlyNewerRumorsAreAccepted(MemberStatus status, long incarnation, boolean refused) {
		at(0).bury(rumor(uri(2), MemberStatus.DEAD, 5));
		assertThat(at(0).refuses(rumor(uri(2), status, incarnation))).isEqualTo(refused);
	}

	@Test
	void rumorsAboutOtherMembersAreAccepted() {
		at(0).bury(rumor(uri(2), MemberStatus.DEAD, 5));
		assertThat(at(0).refuses(rumor(uri(3), MemberStatus.ALIVE, 1))).isFalse();
	}

	@Test
	void tombstoneKeepsStatusAndIncarnation() {
		at(0).bury(rumor(uri(2), MemberStatus.LEFT, 5));
		assertThat(this.gone.tombstoneOf(uri(2))).isEqualTo(rumor(uri(2), MemberStatus.LEFT, 5));
		assertThat(this.gone.refuses(rumor(uri(2), MemberStatus.ALIVE, 6))).isFalse();
	}

	@Test
	void tombstoneDropsPayloadAndSupplement() {
		at(0).bury(new Rumor(uri(2), MemberStatus.DEAD, 5, payload("k", "v"), 7, Supplement.ofSelf(1, 2)));
		assertThat(this.gone.tombstoneOf(uri(2))).isEqualTo(rumor(uri(2), MemberStatus.DEAD, 5));
	}

	@Test
	void tombstonesExpire() {
		at(0).bury(rumor(uri(2), MemberStatus.DEAD, 5));
		at(1).bury(rumor(uri(3), MemberStatus.DEAD, 5));
		at(9).expire(LIFETIME);
		assertThat(this.gone.tombstones()).isEqualTo(2);
		at(10).expire(LIFETIME);
		assertThat(this.gone.tombstoneOf(uri(2))).isNull();
		assertThat(this.gone.tombstones()).isEqualTo(1);
	}

	@Test
	void rejectingARumorRenewsTheTombstone() {
		at(0).bury(rumor(uri(2), MemberStatus.DEAD, 5));
		at(0).bury(rumor(uri(3), MemberStatus.DEAD, 5));
		at(8).refuses(rumor(uri(2), MemberStatus.DEAD, 5));
		at(17).expire(LIFETIME);
		assertThat(this.gone.tombstoneOf(uri(2))).isNotNull();
		assertThat(this.gone.tombstoneOf(uri(3))).isNull();
		at(18).expire(LIFETIME);
		assertThat(this.gone.tombstones()).isZero();
	}

	@Test
	void lookupDoesNotRenewTheTombstone() {
		at(0).bury(rumor(uri(2), MemberStatus.DEAD, 5));
		at(5).tombstoneOf(uri(2));
		at(10).expire(LIFETIME);
		assertThat(this.gone.tombstones()).isZero();
	}

	@Test
	void leastRecentlyUsedTombstoneIsEvictedAtTheLimit() {
		for (int i = 0; i < Gone.MOST_TOMBSTONES; i++) {
			at(0).bury(rumor(uri(i), MemberStatus.DEAD, 1));
		}
		at(0).refuses(rumor(uri(0), MemberStatus.DEAD, 1));
		at(0).bury(rumor(uri(Gone.MOST_TOMBSTONES), MemberStatus.DEAD, 1));
		assertThat(this.gone.tombstones()).isEqualTo(Gone.MOST_TOMBSTONES);
		assertThat(this.gone.tombstoneOf(uri(0))).isNotNull();
		assertThat(this.gone.tombstoneOf(uri(1))).isNull();
	}

	private Gone at(long nanos) {
		this.now = BEGIN + nanos;
		return this.gone;
	}

}
