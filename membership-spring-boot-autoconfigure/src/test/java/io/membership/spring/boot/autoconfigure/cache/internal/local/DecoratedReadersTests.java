package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import org.springframework.cache.support.NoOpCache;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link DecoratedReaders}. A cache's name stands for a decorator's field. */
class DecoratedReadersTests {

	private final DecoratedReaders readers = new DecoratedReaders();

	@Test
	void onlyEqualDecoratorsShareBeforeTheFirstLoad() {
		assertThat(shareALoad("north", "north")).isTrue();
		assertThat(shareALoad("north", "south")).isFalse();
	}

	@Test
	void allDecoratorsShareOnceAKeyWasFound() {
		this.readers.onLoaded(true);
		assertThat(shareALoad("first span", "second span")).isTrue();
	}

	@Test
	void noDecoratorsShareAfterAMissingKeyUntilManyWereFound() {
		this.readers.onLoaded(false);
		IntStream.range(1, DecoratedReaders.LOADS_UNTIL_SHARING).forEach((load) -> this.readers.onLoaded(true));
		assertThat(shareALoad("prices", "prices")).isFalse();
		this.readers.onLoaded(true);
		assertThat(shareALoad("prices", "prices")).isTrue();
	}

	private boolean shareALoad(String one, String other) {
		return this.readers.groupOf(new NoOpCache(one)).equals(this.readers.groupOf(new NoOpCache(other)));
	}

}
