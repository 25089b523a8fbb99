package io.membership.net;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for how {@link SystemNameResolver} bypasses the JVM's cache of failed lookups.
 */
class SystemNameResolverTests {

	@Test
	void caseVariantsAreDistinctButEqualIgnoringCase() {
		assertThat(IntStream.range(0, 32).mapToObj((number) -> SystemNameResolver.caseVariant("a-1.Cluster", number)))
			.doesNotHaveDuplicates()
			.allMatch("a-1.cluster"::equalsIgnoreCase);
	}

	@Test
	void hostsFileIsMatchedIgnoringCase() {
		List<String> lines = List.of("", "10.0.0.1 other # cluster", " 10.0.0.2\tapp Cluster", "fd00::3 cluster",
				"junk cluster");

		assertThat(SystemNameResolver.findInHostsFile("cluster", lines))
			.containsExactly(FakeAddressPlatform.literal("10.0.0.2"), FakeAddressPlatform.literal("fd00::3"));
	}

}
