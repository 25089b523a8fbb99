package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.Map;
import java.util.Set;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PathConflictDetector}.
 */
class PathConflictDetectorTests {

	@ParameterizedTest
	@CsvSource({ "/membership/{card}, false", "/membership/{*rest}, false", "/membership/**, false",
			"/{place:member.*}/state, true", "/gym/**/state, true", "/members, true", "/**, true", "/{*rest}, true" })
	void specificPatternsConflictButCatchAllPatternsDoNot(String pattern, boolean free) {
		PathConflictDetector paths = new PathConflictDetector(DashboardPath.of("/membership"),
				Set.of("/membership/state"), () -> Map.of(pattern, "handler"));
		paths.afterSingletonsInstantiated();
		assertThat(paths.isFree("/membership/state")).isEqualTo(free);
	}

}
