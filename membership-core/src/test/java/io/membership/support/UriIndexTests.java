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
		IntFunction<MemberUri> uriAt = (place) -> MemberUri.of("m" + place, 1);
		UriIndex large = new UriIndex(uriAt);
		for (int place = 65_500; place < 65_600; place++) {
			large.add(uriAt.apply(place), place);
		}

		for (int place = 65_599; place >= 65_500; place--) {
			assertThat(large.find(uriAt.apply(place))).isEqualTo(place);
			large.remove(uriAt.apply(place));
			assertThat(large.find(uriAt.apply(place))).isEqualTo(UriIndex.ABSENT);
		}
	}

}
