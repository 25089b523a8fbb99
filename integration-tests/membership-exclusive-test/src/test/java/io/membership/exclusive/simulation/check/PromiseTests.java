package io.membership.exclusive.simulation.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Keeps the checks and the manual together. */
class PromiseTests {

	@ParameterizedTest
	@EnumSource
	void wordsStandInTheirFile(Promise promise) throws IOException {
		String text = Files.readString(Path.of("..", "..", promise.file())).replaceAll("\\s*\\n\\s*(\\* )?", " ");
		assertThat(text.contains(promise.words()))
			.as("%s. If the promise has changed, let its check follow the new text", promise.describe())
			.isTrue();
	}

}
