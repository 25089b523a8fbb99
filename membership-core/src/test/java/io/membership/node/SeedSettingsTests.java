package io.membership.node;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SeedSettings}.
 */
class SeedSettingsTests {

	@Test
	void seedsKeepTheirConfiguredOrder() {
		List<MemberUri> given = IntStream.range(0, 20).mapToObj((host) -> MemberUri.of("host" + host, 3301)).toList();
		assertThat(new SeedSettings(new LinkedHashSet<>(given), List.of(), 0).members()).isEqualTo(given);
	}

}
