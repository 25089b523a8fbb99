package io.membership.spring.boot.autoconfigure.discovery;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceState;
import io.membership.spring.boot.autoconfigure.discovery.internal.registration.LocalWebServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.web.context.reactive.StandardReactiveWebEnvironment;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Tests for {@link LocalServiceDescriber}.
 */
class LocalServiceDescriberTests {

	private final MembershipDiscoveryProperties properties = new MembershipDiscoveryProperties();

	private final MockEnvironment environment = new MockEnvironment();

	@Test
	void unsetValuesComeFromTheEnvironment() {
		this.environment.withProperty("spring.application.name", "orders")
			.withProperty("spring.application.version", "1.2.3")
			.withProperty("spring.cloud.loadbalancer.zone", "eu-1")
			.withProperty("server.port", "0")
			.withProperty("local.server.port", "43210")
			.withProperty("local.management.port", "43211")
			.withProperty("server.servlet.context-path", "/shop")
			.withProperty("server.ssl.bundle", "web");
		assertThat(describe()).isEqualTo(new ServiceDescription("orders", null, 43210, true, 43211, "/shop", "eu-1",
				"1.2.3", ServiceState.UP, Map.of()));
	}

	@Test
	void configuredValuesTakePrecedence() {
		this.environment.withProperty("spring.application.name", "orders")
			.withProperty("local.server.port", "43210")
			.withProperty("server.ssl.bundle", "web");
		this.properties.setServiceId("billing");
		this.properties.setHost("2001:db8::1");
		this.properties.setPort(80);
		this.properties.setSecure(false);
		this.properties.setManagementPort(81);
		this.properties.setContextPath("/pay");
		this.properties.setZone("us-1");
		this.properties.setVersion("2");
		this.properties.setMetadata(Map.of("weight", "5"));
		assertThat(describe()).isEqualTo(new ServiceDescription("billing", "[2001:db8::1]", 80, false, 81, "/pay",
				"us-1", "2", ServiceState.UP, Map.of("weight", "5")));
	}

	@Test
	void zoneFallsBackToTheLoadBalancerAndThenToThePayload() {
		this.environment.withProperty("membership.payload.zone", "a");
		assertThat(describe().zone()).isEqualTo("a");
		this.environment.withProperty("membership.payload.rack", "b")
			.withProperty("membership.dashboard.zone-key", "rack");
		assertThat(describe().zone()).isEqualTo("b");
		this.environment.withProperty("spring.cloud.loadbalancer.zone", "c");
		assertThat(describe().zone()).isEqualTo("c");
		this.properties.setZone("d");
		assertThat(describe().zone()).isEqualTo("d");
	}

	@Test
	void anApplicationWithoutAWebServerHasNoPort() {
		assertThat(describe()).isEqualTo(new ServiceDescription("application", null, null, false, null, null, null,
				null, ServiceState.UP, Map.of()));
	}

	@Test
	void disabledPortsAreOmitted() {
		this.environment.withProperty("local.server.port", "-1").withProperty("local.management.port", "0");
		assertThat(describe().port()).isNull();
		assertThat(describe().managementPort()).isNull();
	}

	@Test
	void managementPortIsOmittedIfItEqualsTheServerPort() {
		this.environment.withProperty("local.server.port", "80").withProperty("local.management.port", "80");
		assertThat(describe().managementPort()).isNull();
	}

	@ParameterizedTest
	@CsvSource({ "server.ssl.enabled,false,false", "server.ssl.enabled,true,true", "server.ssl.key-store,keys.p12,true",
			"server.address,ssl,false" })
	void sslIsRecognized(String name, String value, boolean secure) {
		this.environment.withProperty(name, value);
		assertThat(describe().secure()).isEqualTo(secure);
	}

	@Test
	void sslCanBeDisabledAlthoughItIsConfigured() {
		this.environment.withProperty("server.ssl.bundle", "web").withProperty("server.ssl.enabled", "false");
		assertThat(describe().secure()).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "/" })
	void rootContextPathIsOmitted(String path) {
		this.environment.withProperty("spring.webflux.base-path", path);
		assertThat(describe().contextPath()).isNull();
	}

	/**
	 * Configuration that several applications share often sets both the servlet path and
	 * the WebFlux path. Only the path for the actual web stack applies.
	 */
	@Test
	void contextPathPropertyDependsOnTheServerType() {
		this.environment.withProperty("server.servlet.context-path", "/shop")
			.withProperty("spring.webflux.base-path", "/flux");
		assertThat(describe().contextPath()).isEqualTo("/shop");
		StandardReactiveWebEnvironment reactive = new StandardReactiveWebEnvironment();
		reactive.getPropertySources().addFirst(this.environment.getPropertySources().iterator().next());
		assertThat(new LocalServiceDescriber(this.properties, reactive).describe(ServiceState.UP).contextPath())
			.isEqualTo("/flux");
	}

	@Test
	void mappedPortAlsoAppliesToTheActuator() {
		this.environment.withProperty("local.server.port", "8080").withProperty("local.management.port", "8080");
		this.properties.setPort(31080);
		assertThat(describe().managementPort()).isNull();
	}

	@Test
	void configuredActuatorMetadataOverridesDetectedValues() {
		this.environment.withProperty("local.server.port", "8080")
			.withProperty("local.management.port", "8080")
			.withProperty("server.servlet.context-path", "/shop");
		assertThat(describe().metadata()).isEqualTo(Map.of("management.context-path", "/shop/actuator"));
		for (String name : List.of("management.context-path", "management-context-path")) {
			this.properties.setMetadata(Map.of(name, "/outside/actuator"));
			assertThat(describe().metadata()).isEqualTo(Map.of(name, "/outside/actuator"));
		}
	}

	@Test
	void usesTheAddressThatInetUtilsPrefers() throws SocketException {
		List<NetworkInterface> up = new ArrayList<>();
		for (NetworkInterface candidate : NetworkInterface.networkInterfaces().toList()) {
			// InetUtils skips an interface that is down, such as an idle docker0
			if (candidate.isUp()) {
				up.add(candidate);
			}
		}
		Optional<String> localAddress = up.stream()
			.flatMap(NetworkInterface::inetAddresses)
			.filter((address) -> address instanceof Inet4Address && !address.isLoopbackAddress())
			.map(InetAddress::getHostAddress)
			.findFirst();
		assumeThat(localAddress).as("a non-loopback IPv4 address of this host").isPresent();
		assertThat(describe().host()).isNull();
		this.environment.withProperty("spring.cloud.inetutils.preferred-networks[0]", localAddress.get());
		assertThat(describe().host()).isEqualTo(localAddress.get());
		this.environment.withProperty("membership.advertise.host", "web.example.com");
		assertThat(describe().host()).isNull();
		this.properties.setHost("orders.example.com");
		assertThat(describe().host()).isEqualTo("orders.example.com");
	}

	@Test
	void descriptionSurvivesARoundTrip() {
		this.properties.setMetadata(Map.of("note", "any text, \"even\" this: ü"));
		assertThat(ServiceDescription.fromPayload(describe().toPayload())).isEqualTo(describe());
	}

	@Test
	void rejectsValuesThatOtherMembersWouldReject() {
		this.properties.setHost("no host");
		assertRejected("membership.discovery.host");
		this.properties.setHost(null);
		this.properties.setPort(0);
		assertRejected("membership.discovery.port");
		this.properties.setPort(null);
		this.properties.setManagementPort(65536);
		assertRejected("membership.discovery.management-port");
		this.properties.setManagementPort(null);
		this.properties.setZone("a\u0007");
		assertRejected("membership.discovery.zone");
		this.properties.setZone(null);
		this.properties.setMetadata(Map.of(" ", "blank"));
		assertRejected("membership.discovery.metadata. ");
	}

	@Test
	void nodeOnLoopbackPublishesTheAddressOfItsWebServer() {
		GenericApplicationContext context = new GenericApplicationContext();
		context.setEnvironment(this.environment.withProperty("server.address", "192.0.2.7"));
		LocalServiceDescriber describer = new LocalServiceDescriber(this.properties, this.environment);
		describer.setServer(new LocalWebServer(context, 8080, null, null));
		assertThat(describer.describe(ServiceState.UP).host()).isNull();
		describer.setNodeConfinedToLoopback(() -> true);
		assertThat(describer.describe(ServiceState.UP).host()).isEqualTo("192.0.2.7");
	}

	private void assertRejected(String property) {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class).isThrownBy(this::describe)
			.satisfies((ex) -> assertThat(ex.getName()).isEqualTo(property));
	}

	private ServiceDescription describe() {
		return new LocalServiceDescriber(this.properties, this.environment).describe(ServiceState.UP);
	}

}
