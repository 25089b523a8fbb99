package io.membership.net;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * How a name is asked for that Java remembers as unknown.
 */
class SystemNamesTests {

	@Test
	void eachSpellingIsNewToJavaAndTheSameToNameServers() {
		assertThat(IntStream.range(0, 32).mapToObj((number) -> SystemNames.spelled("a-1.Mesh", number)))
			.doesNotHaveDuplicates()
			.allMatch("a-1.mesh"::equalsIgnoreCase);
	}

	@Test
	void aFileOfHostsIsReadAnew() {
		List<String> lines = List.of("", "10.0.0.1 other # mesh", " 10.0.0.2\tapp Mesh", "fd00::3 mesh", "junk mesh");

		assertThat(SystemNames.listed("mesh", lines)).containsExactly(FakeMachine.literal("10.0.0.2"),
				FakeMachine.literal("fd00::3"));
	}

}
