package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettingsLookup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests for {@link ServiceSettingsFactory}.
 */
class ServiceSettingsFactoryTests {

	@Test
	void everyFeatureIsOffByDefault() {
		assertThat(bind().anyMatch(ServiceSettings::isCustomized)).isFalse();
	}

	@Test
	void serviceOverridesOnlyWhatItSets() {
		ServiceSettingsLookup settings = bind("warm-up=30s", "least-busy=true", "outlier-detection.minimum-calls=20",
				"services.orders.least-busy=false", "services.orders.outlier-detection.enabled=true",
				"services.orders.outlier-detection.failure-statuses=429,503,", "services.billing.warm-up=0");
		assertThat(settings.of("ORDERS"))
			.isEqualTo(new ServiceSettings(Duration.ofSeconds(30), false, ServiceSettings.Affinity.NONE, false,
					new ServiceSettings.OutlierDetection(Set.of(429, 503), 20, 20, 50)));
		assertThat(settings.of("billing"))
			.isEqualTo(new ServiceSettings(Duration.ZERO, false, ServiceSettings.Affinity.NONE, true, null));
		assertThat(settings.of("other")).isEqualTo(settings.defaults());
	}

	@Test
	void serviceInheritsEverySettingThatItDoesNotOverride() {
		ServiceSettingsLookup settings = bind("warm-up=30s", "least-busy=true", "balance-zones=true",
				"outlier-detection.enabled=true", "outlier-detection.failure-statuses=502",
				"outlier-detection.failure-margin=30", "outlier-detection.minimum-calls=20",
				"outlier-detection.max-ejected-percent=40", "services.orders.affinity.header=X-User");
		assertThat(settings.of("orders")).isEqualTo(
				new ServiceSettings(Duration.ofSeconds(30), true, new ServiceSettings.Affinity(null, "X-User", null),
						true, new ServiceSettings.OutlierDetection(Set.of(502), 30, 20, 40)));
	}

	@Test
	void affinityOfAServiceReplacesAllInheritedNames() {
		ServiceSettingsLookup settings = bind("affinity.header=X-User", "services.carts.affinity.cookie=cart",
				"services.search.affinity.enabled=false", "services.orders.least-busy=true");
		assertThat(settings.of("carts").affinity()).isEqualTo(new ServiceSettings.Affinity(null, null, "cart"));
		assertThat(settings.of("search").affinity()).isEqualTo(ServiceSettings.Affinity.NONE);
		assertThat(settings.of("orders").affinity().header()).isEqualTo("X-User");
	}

	@Test
	void environmentVariableConfiguresAServiceWithADashInItsId() {
		MockEnvironment environment = new MockEnvironment();
		environment.getPropertySources()
			.addFirst(new SystemEnvironmentPropertySource("systemEnvironment",
					Map.of("MEMBERSHIP_DISCOVERY_SERVICES_ORDERHISTORY_LEASTBUSY", "true")));
		assertThat(bind(environment).of("order-history").leastBusy()).isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "outlier-detection.minimum-calls, 65, between 1 and 64",
			"outlier-detection.max-ejected-percent, 101, between 1 and 100",
			"services.orders.outlier-detection.failure-margin, 0, between 1 and 100",
			"services.orders.outlier-detection.failure-statuses, 200, between 400 and 599",
			"services.orders.outlier-detection.enabled, true, passive-health-checks",
			"services.orders.warm-up, 30, 30s", "services.orders.affinity.cookie, a=b, without its value" })
	void invalidSettingNamesThePropertyAndTheFix(String name, String value, String fix) {
		assertThatThrownBy(() -> bind(name + "=" + value, "passive-health-checks=false"))
			.hasMessageContainingAll("membership.discovery." + name, fix);
	}

	private static ServiceSettingsLookup bind(String... properties) {
		MockEnvironment environment = new MockEnvironment();
		for (String property : properties) {
			String[] pair = property.split("=", 2);
			environment.setProperty("membership.discovery." + pair[0], pair[1]);
		}
		return bind(environment);
	}

	private static ServiceSettingsLookup bind(MockEnvironment environment) {
		return new ServiceSettingsFactory(
				Binder.get(environment).bindOrCreate("membership.discovery", MembershipDiscoveryProperties.class))
			.createLookup();
	}

}
