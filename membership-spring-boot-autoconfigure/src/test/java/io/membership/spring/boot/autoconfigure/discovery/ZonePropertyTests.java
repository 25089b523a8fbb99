package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.spring.boot.autoconfigure.TestApplication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that any one of the zone properties sets the zone of the registration, the load
 * balancer and the dashboard.
 */
@Tag("slow")
class ZonePropertyTests {

	@ParameterizedTest
	@CsvSource({ "membership.payload.zone, membership.history.size=9",
			"membership.payload.rack, membership.dashboard.zone-key=rack",
			"spring.cloud.loadbalancer.zone, membership.history.size=9",
			"membership.discovery.zone, membership.history.size=9" })
	void eachZonePropertyAppliesEverywhere(String property, String another) {
		try (ConfigurableApplicationContext application = TestApplication.run("test.needs=cloud,balancer",
				"membership.dashboard.enabled=true", another, property + "=eu-1")) {
			assertThat(application.getBean(MembershipRegistration.class).getMetadata()).containsEntry("zone", "eu-1");
			assertThat(application.getBean(LoadBalancerZoneConfig.class).getZone()).isEqualTo("eu-1");
			String state = TestApplication.client(application)
				.get()
				.uri("/membership/state")
				.exchange()
				.expectBody(String.class)
				.returnResult()
				.getResponseBody();
			assertThat(state).contains("\"zone\":\"eu-1\"");
		}
	}

}
