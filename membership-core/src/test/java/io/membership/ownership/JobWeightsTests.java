package io.membership.ownership;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link JobWeights}. The format must not change, because nodes of other
 * versions read it.
 */
class JobWeightsTests {

	@Test
	void payloadIsAListOfIdsAndWeights() {
		assertThat(JobWeights.toPayload(Map.of(-1, 3, 5, 1))).containsExactly(1L, 4_294_967_295L, 3L, 5L, 1L);
		assertThat(JobWeights.toPayload(Map.of())).isNull();
	}

	@Test
	void payloadIsDecoded() {
		JobWeights weights = JobWeights.fromPayload(List.of(1L, 4_294_967_295L, 3L, 5L, 100L));
		assertThat(weights.weight(-1)).isEqualTo(3);
		assertThat(weights.weight(5)).isEqualTo(100);
		assertThat(weights.weight(6)).isZero();
	}

	/**
	 * Returns payload values that must be ignored. They include values that a future
	 * format version might write, and values that an application might store under the
	 * same payload key.
	 */
	static Stream<@Nullable Object> invalidValues() {
		return Stream.of("text", List.of(), List.of(1L), List.of(2L, 5L, 1L), List.of(1L, 5L), List.of(1L, 5L, 0L),
				List.of(1L, 5L, 101L), List.of(1L, -5L, 1L), List.of(1L, 1L << 32, 1L), List.of(1L, "5", 1L),
				Arrays.asList(null, 5L, 1L), Arrays.asList(1L, null, null), Map.of("1", 5L));
	}

	@ParameterizedTest
	@MethodSource("invalidValues")
	void invalidValueIsTreatedAsEmpty(Object value) {
		assertThat(JobWeights.fromPayload(value).isEmpty()).isTrue();
	}

	@Test
	void missingValueIsTreatedAsEmpty() {
		assertThat(JobWeights.fromPayload(null).isEmpty()).isTrue();
	}

}
