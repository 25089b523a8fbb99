package io.membership.support;

import java.util.function.IntFunction;

import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link UriIndex} with very large arrays.
 */
class UriIndexTests {

	@Test
	void findsIndexesAbove16Bits() {
		IntFunction<MemberUri> uriAt = (index) -> MemberUri.of("m" + index, 1);
		UriIndex large = new UriIndex(uriAt);
		for (int index = 65_500; index < 65_600; index++) {
			large.add(uriAt.apply(index), index);
		}

		for (int index = 65_599; index >= 65_500; index--) {
			assertThat(large.find(uriAt.apply(index))).isEqualTo(index);
			large.remove(uriAt.apply(index));
			assertThat(large.find(uriAt.apply(index))).isEqualTo(UriIndex.ABSENT);
		}
	}

}
