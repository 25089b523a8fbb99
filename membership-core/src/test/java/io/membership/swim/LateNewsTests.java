package io.membership.swim;

import org.junit.jupiter.api.Test;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how long {@link LateNews} retains updates for members that synchronize
 * infrequently.
 */
class LateNewsTests {

	private static final long LIFETIME = LateNews.LIFETIME.toNanos();

	/** The monotonic clock can have any origin, including a negative one. */
	private static final long BEGIN = -5;

	private final LateNews news = new LateNews();

	@Test
	void memberUpdatedTwiceIsListedOnce() {
		this.news.add(uri(1), BEGIN);
		this.news.add(uri(2), BEGIN);
		this.news.add(uri(1), BEGIN);
		assertThat(this.news.members()).containsExactly(uri(1), uri(2));
	}

	@Test
	void updatesAreKeptForAtLeastOneLifetime() {
		this.news.add(uri(1), BEGIN);
		this.news.add(uri(2), BEGIN + LIFETIME - 1);
		this.news.add(uri(3), BEGIN + LIFETIME);
		this.news.expire(BEGIN + LIFETIME * 2 - 1);
		assertThat(this.news.members()).containsExactly(uri(1), uri(2), uri(3));
	}

	@Test
	void nothingIsKeptForMoreThanTwoLifetimes() {
		this.news.add(uri(1), BEGIN);
		this.news.expire(BEGIN + LIFETIME);
		assertThat(this.news.members()).containsExactly(uri(1));
		this.news.expire(BEGIN + LIFETIME * 2);
		assertThat(this.news.members()).isEmpty();
	}

	@Test
	void laterUpdatesDoNotRetainEarlierUpdates() {
		this.news.add(uri(1), BEGIN);
		this.news.expire(BEGIN + LIFETIME);
		this.news.add(uri(2), BEGIN + LIFETIME * 2 - 1);
		this.news.expire(BEGIN + LIFETIME * 2);
		assertThat(this.news.members()).containsExactly(uri(2));
	}

	@Test
	void updateAfterAnIdleTimeGetsAFullLifetime() {
		this.news.add(uri(1), BEGIN);
		this.news.expire(BEGIN + LIFETIME);
		this.news.expire(BEGIN + LIFETIME * 2);
		this.news.add(uri(2), BEGIN + LIFETIME * 10);
		this.news.expire(BEGIN + LIFETIME * 11 - 1);
		assertThat(this.news.members()).containsExactly(uri(2));
	}

}
