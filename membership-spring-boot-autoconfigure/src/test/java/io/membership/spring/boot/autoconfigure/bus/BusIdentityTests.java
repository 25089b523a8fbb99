package io.membership.spring.boot.autoconfigure.bus;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.cloud.bus.event.RefreshRemoteApplicationEvent;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link BusIdentity}.
 */
class BusIdentityTests {

	@ParameterizedTest
	@CsvSource({ "shop:**, shared, true", "shop:eu:**, shared, true", "shared:**, shared, true", "**, shared, true",
			"shop:us:**, shared, false", "billing:**, shared, false", "billing:**, *, true" })
	void followsTheRulesOfSpringCloud(String destination, String configName, boolean isAddressed) {
		assertThat(read(List.of(1L, "shop:prod,eu:8080:x", configName))
			.mayBeAddressedBy(new RefreshRemoteApplicationEvent(this, "admin", () -> destination)))
			.isEqualTo(isAddressed);
	}

	@Test
	void formatIsTheVersionTheIdAndTheConfigNames() {
		assertThat(new BusIdentity("shop:1:x", List.of("a", "b")).toPayload()).containsExactly(1L, "shop:1:x", "a",
				"b");
	}

	@Test
	void unknownVersionsAndMalformedEntriesAreIgnored() {
		assertThat(Stream.of(List.of(2L, "shop"), List.of(1L), List.of(1L, 7L), "shop").map(BusIdentityTests::read))
			.containsOnlyNulls();
	}

	private static BusIdentity read(Object entry) {
		return BusIdentity.of(new Member(MemberUri.parse("a:1"), MemberStatus.ALIVE, 1, Map.of("bus-id", entry),
				Instant.EPOCH, null, null, null));
	}

}
