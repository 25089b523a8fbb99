package io.membership.spring.boot.autoconfigure.discovery;

import java.net.URI;
import java.time.Instant;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link OfferedService}.
 */
@SuppressWarnings("deprecation") // the deprecated type must keep working
class OfferedServiceTests {

	@Test
	void summarizesTheServiceDescription() {
		assertThat(of(Map.of("s", "orders", "p", 8080L, "v", "1.2", "z", "eu-1", "c", "/shop", "b", 1795540462L, "d",
				Map.of("management.context-path", "/shop/actuator"))))
			.isEqualTo(new OfferedService("orders", "1.2", "eu-1", Instant.ofEpochSecond(1795540462L),
					URI.create("http://10.0.0.7:8080/shop"), URI.create("http://10.0.0.7:8080/shop/actuator")));
	}

	@Test
	void actuatorCanHaveASeparatePort() {
		OfferedService service = of(Map.of("s", "orders", "p", 443L, "t", true, "h", "[fd00::7]", "m", 9090L));
		assertThat(service.application()).hasToString("https://[fd00::7]:443/");
		assertThat(service.actuator()).hasToString("https://[fd00::7]:9090/actuator");
	}

	@Test
	void serviceWithoutAPortHasNoLinks() {
		assertThat(of(Map.of("s", "orders"))).isEqualTo(new OfferedService("orders", null, null, null, null, null));
		assertThat(OfferedService.of(member(Map.of()))).isNull();
	}

	/** A crafted context path must not redirect the link to another host. */
	@ParameterizedTest
	@ValueSource(strings = { "@example.com", "//example.com", "?x#y", "/a b" })
	void contextPathCannotChangeHostOrQuery(String path) {
		URI application = of(Map.of("s", "orders", "p", 8080L, "c", path)).application();
		assertThat(application.getHost()).isEqualTo("10.0.0.7");
		assertThat(application.getPort()).isEqualTo(8080);
		assertThat(application.getQuery()).isNull();
	}

	@Test
	void unsafeSchemeOrHostGivesNoLink() {
		assertThat(of(Map.of("s", "orders", "p", 8080L, "d", Map.of("management.scheme", "javascript"))).actuator())
			.isNull();
		assertThat(of(Map.of("s", "orders", "p", 8080L, "d", Map.of("management.address", "a/b"))).actuator()).isNull();
	}

	@ParameterizedTest
	@ValueSource(longs = { -1, 0, Long.MAX_VALUE })
	void ignoresAnOutOfRangeStartTime(long seconds) {
		assertThat(of(Map.of("s", "orders", "b", seconds)).runningSince()).isNull();
	}

	private static OfferedService of(Map<String, Object> description) {
		return OfferedService.of(member(Map.of("discovery", description)));
	}

	private static Member member(Map<String, Object> payload) {
		return new Member(MemberUri.parse("10.0.0.7:3301"), MemberStatus.ALIVE, 1, payload, Instant.EPOCH, null, null,
				null);
	}

}
