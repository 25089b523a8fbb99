package io.membership.spring.boot.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.net.Loopback;
import io.membership.net.Platform;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.MembershipConnectionDetails;
import io.membership.spring.boot.autoconfigure.MembershipEncryptionProperties;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipPropertyBinder;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.test.VirtualNetwork;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Tests the property overrides. The file {@code application.properties} holds the
 * simulated production configuration.
 */
class TestPropertiesTests {

	@Nested
	@SpringBootTest(classes = NeighboursApplication.class)
	class OnRealSockets {

		@LocalMembershipPort
		private int port;

		@Test
		void bindsRandomPort(@Autowired Membership membership) {
			InetSocketAddress bound = Objects.requireNonNull(NodeEngine.of(membership).state().boundAddress());
			assertThat(this.port).isEqualTo(bound.getPort()).isNotZero().isNotEqualTo(3399);
			assertThat(bound.getAddress().isLoopbackAddress()).isTrue();
		}

		@Test
		void advertisesLoopbackSoThatItNeedsNoNetwork(@Autowired Membership membership,
				@Autowired Environment environment) {
			assertThat(environment.getProperty("membership.address")).isEqualTo(Loopback.host(Platform.REAL));
			assertThat(InetAddress.ofLiteral(membership.myself().uri().host()).isLoopbackAddress()).isTrue();
		}

		@Test
		void advertisesThePortThatItHasBound(@Autowired Membership membership) {
			assertThat(membership.myself().uri().port()).isEqualTo(this.port);
		}

		@Test
		void doesNotContactRealCluster(@Autowired MembershipConnectionDetails connectionDetails,
				@Autowired Environment environment) {
			assertThat(connectionDetails.getSeeds()).isEmpty();
			assertThat(environment.getProperty("membership.snapshot-file")).isEmpty();
			assertThat(environment.getProperty("membership.jdbc.enabled")).isEqualTo("false");
		}

		@Test
		void clearsTheSettingsThatWouldExcludeAPeerOnLoopback(@Autowired Environment environment) {
			assertThat(environment.getProperty("membership.allowed-networks")).isEmpty();
			assertThat(environment.getProperty("membership.advertise.host")).isEmpty();
		}

		@Test
		void hasNoInMemoryCluster(@Autowired ApplicationContext context) {
			assertThat(context.getBeanProvider(TestMesh.class).getIfAvailable()).isNull();
			assertThat(context.getBeanProvider(VirtualNetwork.class).getIfAvailable()).isNull();
		}

	}

	@Nested
	@SpringBootTest(classes = NeighboursApplication.class)
	@AutoConfigureTestMembership
	class InMemory {

		@LocalMembershipPort
		private int port;

		@Test
		void ignoresProductionNetworkSettings(@Autowired TestMesh mesh, @Autowired Environment environment) {
			assertThat(mesh.applicationUri()).hasToString("app:3301");
			assertThat(this.port).isEqualTo(3301);
			assertThat(environment.getProperty("membership.snapshot-file")).isEmpty();
			assertThat(environment.getProperty("membership.jdbc.enabled")).isEqualTo("false");
			mesh.addPeer("b:3301");
		}

	}

	@Nested
	@SpringBootTest(classes = NeighboursApplication.class, properties = "membership.port=3307")
	@TestPropertySource(properties = "membership.advertise.host=app7.example.com")
	@AutoConfigureTestMembership(exclusiveLocks = false)
	@Import(Payouts.class)
	class WithTestProperties {

		@Test
		void exclusiveCodeRunsWithoutADatabaseUnlessTheApplicationOwnsNothing(@Autowired TestMesh mesh,
				@Autowired Payouts payouts) {
			assertThat(payouts.pay()).isEqualTo("payouts");
			mesh.ownNothing();
			assertThat(payouts.pay()).isNull();
			mesh.ownAll();
			assertThat(payouts.pay()).isEqualTo("payouts");
			mesh.ownNothing();
			mesh.reset();
			assertThat(payouts.pay()).as("in the next test method").isEqualTo("payouts");
		}

		@Test
		void testPropertiesTakePrecedence(@Autowired TestMesh mesh) {
			assertThat(mesh.applicationUri()).hasToString("app7.example.com:3307");
			mesh.addPeer("b:3301");
		}

	}

	@Nested
	@SpringBootTest(classes = NoApplication.class, properties = "membership.enabled=false")
	@AutoConfigureTestMembership
	class Disabled {

		@Test
		void hasNeitherNodeNorTestMesh(@Autowired ApplicationContext context) {
			assertThat(context.getBeanProvider(Membership.class).getIfAvailable()).isNull();
			assertThat(context.getBeanProvider(TestMesh.class).getIfAvailable()).isNull();
		}

	}

	@Nested
	@SpringBootTest(classes = NoApplication.class, properties = "spring.config.name=production")
	@AutoConfigureTestMembership
	class WithoutProductionVariables {

		@Test
		void unresolvedPropertiesGetFallbackValues(@Autowired TestMesh mesh, @Autowired Membership membership) {
			mesh.addPeer("b:3301");
			assertThat(membership.isEncrypted()).isTrue();
		}

		@Test
		void membersCanBeAddressedByString(@Autowired TestMesh mesh, @Autowired Membership membership) {
			mesh.addPeer("b:3301").kill();
			assertThat(membership.markLeft("b:3301")).isTrue();
			assertThat(membership.member("b:3301")).map(Member::status).contains(MemberStatus.LEFT);
			membership.removeMember("b:3301");
			assertThat(membership.member("b:3301")).isEmpty();
		}

	}

	@ParameterizedTest
	@CsvSource({ "key, '', base64:", "keys[0], ${NO_SUCH_KEY}, base64:", "key, of-the-test, of-the-test" })
	void replacesOnlyMissingKey(String name, String value, String key) {
		MockEnvironment environment = new MockEnvironment().withProperty("membership.encryption." + name, value);
		new UnresolvedPropertyReplacer(environment).postProcessBeanFactory(new DefaultListableBeanFactory());
		MembershipEncryptionProperties encryption = MembershipPropertyBinder
			.bind(Binder.get(environment), "membership.encryption", Bindable.of(MembershipEncryptionProperties.class))
			.get();
		assertThat(encryption.getKey()).startsWith(key);
		assertThat(encryption.getKeys()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "seeds", "allowed-members", "accept-cluster-names" })
	void ignoresOnlyAListWithAnUnresolvedPlaceholder(String list) {
		String name = "membership." + list;
		MockEnvironment environment = new MockEnvironment().withProperty(name, "one");
		new UnresolvedPropertyReplacer(environment).postProcessBeanFactory(new DefaultListableBeanFactory());
		assertThat(environment.getProperty(name)).isEqualTo("one");
		environment.setProperty(name, "one,${NO_SUCH_VALUE}");
		new UnresolvedPropertyReplacer(environment).postProcessBeanFactory(new DefaultListableBeanFactory());
		assertThat(environment.getProperty(name)).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "address, ''", "port, 3301", "advertise.host, ''", "advertise.interface, ''", "advertise.network, ''",
			"advertise.port, ''", "allowed-networks, ''", "broadcast.enabled, false", "jdbc.enabled, false",
			"snapshot-file, ''" })
	void overridesProductionSettingEvenInASystemProperty(String setting, String expected) {
		String name = "membership." + setting;
		GenericApplicationContext context = new GenericApplicationContext();
		String system = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
		context.getEnvironment()
			.getPropertySources()
			.replace(system, new MapPropertySource(system, Map.of(name, "production")));
		new TestPropertiesContextCustomizerFactory().createContextCustomizer(InMemory.class, List.of())
			.customizeContext(context, mock(MergedContextConfiguration.class));
		assertThat(context.getEnvironment().getProperty(name)).isEqualTo(expected);
	}

	static class Payouts {

		@Exclusive("payouts")
		public String pay() {
			return Lease.current().work();
		}

	}

	/**
	 * An application class without auto-configuration, so all beans come from
	 * {@code @AutoConfigureTestMembership}.
	 */
	static class NoApplication {

	}

	@Nested
	@SpringBootTest(classes = NoApplication.class)
	@AutoConfigureTestMembership
	class WithoutAutoConfiguration {

		@Test
		void annotationProvidesNode(@Autowired TestMesh mesh) {
			mesh.addPeer("b:3301");
		}

	}

}
