package io.membership.swim.sync;

import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how long {@link RecentlyChangedMembers} retains updates for members that
 * synchronize infrequently.
 */
class RecentlyChangedMembersTests {

	private static final long LIFETIME = RecentlyChangedMembers.LIFETIME.toNanos();

	/** The monotonic clock can have any origin, including a negative one. */
	private static final long BEGIN = -5;

	private final RecentlyChangedMembers updates = new RecentlyChangedMembers();

	@Test
	void memberUpdatedTwiceIsListedOnce() {
		this.updates.add(uri(1), BEGIN);
		this.updates.add(uri(2), BEGIN);
		this.updates.add(uri(1), BEGIN);
		assertThat(this.updates.members()).containsExactly(uri(1), uri(2));
	}

	@Test
	void updatesAreKeptForAtLeastOneLifetime() {
		this.updates.add(uri(1), BEGIN);
		this.updates.add(uri(2), BEGIN + LIFETIME - 1);
		this.updates.add(uri(3), BEGIN + LIFETIME);
		this.updates.expire(BEGIN + LIFETIME * 2 - 1);
		assertThat(this.updates.members()).containsExactly(uri(1), uri(2), uri(3));
	}

	@Test
	void nothingIsKeptForMoreThanTwoLifetimes() {
		this.updates.add(uri(1), BEGIN);
		this.updates.expire(BEGIN + LIFETIME);
		assertThat(this.updates.members()).containsExactly(uri(1));
		this.updates.expire(BEGIN + LIFETIME * 2);
		assertThat(this.updates.members()).isEmpty();
	}

	@Test
	void laterUpdatesDoNotRetainEarlierUpdates() {
		this.updates.add(uri(1), BEGIN);
		this.updates.expire(BEGIN + LIFETIME);
		this.updates.add(uri(2), BEGIN + LIFETIME * 2 - 1);
		this.updates.expire(BEGIN + LIFETIME * 2);
		assertThat(this.updates.members()).containsExactly(uri(2));
	}

	@Test
	void updateAfterAnIdleTimeGetsAFullLifetime() {
		this.updates.add(uri(1), BEGIN);
		this.updates.expire(BEGIN + LIFETIME);
		this.updates.expire(BEGIN + LIFETIME * 2);
		this.updates.add(uri(2), BEGIN + LIFETIME * 10);
		this.updates.expire(BEGIN + LIFETIME * 11 - 1);
		assertThat(this.updates.members()).containsExactly(uri(2));
	}

}
