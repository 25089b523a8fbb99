package io.membership.spring.boot.autoconfigure.internal.property;

import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

class EmptyGroupTests {

	@ParameterizedTest
	@ValueSource(strings = { "", ".advertise", ".broadcast", ".messages", ".encryption", ".lifecycle", ".lifelines",
			".extensions", ".payload", ".discovery", ".discovery.affinity", ".discovery.outlier-detection",
			".discovery.metadata", ".discovery.services", ".discovery.services.orders",
			".discovery.services.orders.affinity", ".discovery.services.orders.outlier-detection" })
	void emptyGroupCountsAsNotSet(String group) {
		MockEnvironment environment = new MockEnvironment().withProperty("membership" + group, "")
			.withProperty("membership.encryption.key", "secret")
			.withProperty("membership.discovery.host", "app1");
		assertThat(bind(environment, "membership", MembershipProperties.class).getEncryption().getKey())
			.isEqualTo("secret");
		var discovery = bind(environment, "membership.discovery", MembershipDiscoveryProperties.class);
		assertThat(discovery.getHost()).isEqualTo("app1");
		assertThat(discovery.getServices()).isEmpty();
		assertThat(PropertyNameChecker.ofMetadata().check(environment.getPropertySources())).isEmpty();
	}

	@Test
	void textInPlaceOfAMapIsRefused() {
		MockEnvironment environment = new MockEnvironment().withProperty("membership.payload", "zone=a");
		assertThatException().isThrownBy(() -> bind(environment, "membership", MembershipProperties.class))
			.havingCause()
			.isInstanceOf(InvalidMembershipPropertyException.class)
			.withMessageContainingAll("membership.payload", "zone=a", "It is not a map");
	}

	private static <T> T bind(MockEnvironment environment, String prefix, Class<T> type) {
		return MembershipPropertyBinder.bind(Binder.get(environment), prefix, Bindable.of(type)).get();
	}

}
