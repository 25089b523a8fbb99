package io.membership.benchmark.engine;

import java.io.File;
import java.io.IOException;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ReleasedEngine}.
 */
class ReleasedEngineTests {

	@Test
	void releasedJarReplacesTheCurrentEngine() throws IOException {
		assertThat(ReleasedEngine.classPath().split(File.pathSeparator, -1)).contains(ReleasedEngine.jar().toString())
			.doesNotContain(ReleasedEngine.currentEngine().toString());
	}

}
