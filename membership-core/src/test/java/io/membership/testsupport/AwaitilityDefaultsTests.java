package io.membership.testsupport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the build applies {@link AwaitilityDefaults}.
 */
class AwaitilityDefaultsTests {

	@Test
	void defaultsApplyToAClassThatDoesNotMentionThem() {
		List<Duration> intervals = new ArrayList<>();
		await().pollInSameThread()
			.conditionEvaluationListener((condition) -> intervals.add(condition.getPollInterval()))
			.until(() -> intervals.size() == 1);
		assertThat(intervals).containsExactly(Duration.ofMillis(10), Duration.ofMillis(20));
	}

}
