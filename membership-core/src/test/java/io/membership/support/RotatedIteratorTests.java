package io.membership.support;

import java.util.Iterator;
import java.util.NoSuchElementException;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link RotatedIterator}.
 */
class RotatedIteratorTests {

	@Test
	void returnsEachElementOnceAndContinuesAtTheBeginning() {
		assertThat(new RotatedIterator<>(3, 5, (index) -> index)).toIterable().containsExactly(3, 4, 0, 1, 2);
	}

	@Test
	void emptyArrayHasNoElement() {
		Iterator<Integer> iterator = new RotatedIterator<>(0, 0, (index) -> index);

		assertThat(iterator).isExhausted();
		assertThatExceptionOfType(NoSuchElementException.class).isThrownBy(iterator::next);
	}

}
