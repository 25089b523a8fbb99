package io.membership.spring.boot.test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.net.Loopback;
import io.membership.net.Platform;

import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Overrides membership properties in every Spring test, so that a test node cannot join a
 * real cluster. If the test uses real sockets, the node binds a random port, so that the
 * nodes of cached contexts do not compete for one port. If the test uses an in-memory
 * cluster, the production network settings are cleared.
 */
final class TestPropertiesContextCustomizerFactory implements ContextCustomizerFactory {

	/**
	 * The overrides for every test. They disable the discovery mechanisms that could find
	 * a real cluster.
	 */
	private static final Map<String, Object> COMMON_OVERRIDES = Map.of("membership.broadcast.enabled", "false",
			"membership.jdbc.enabled", "false", "membership.snapshot-file", "");

	/**
	 * The overrides for tests on real sockets. They select a random port on loopback,
	 * which needs neither a key nor a network. They also clear the seeds, which would
	 * refer to real nodes, and the settings that would exclude a peer on loopback.
	 */
	private static final Map<String, Object> SOCKET_OVERRIDES = Map.of("membership.port", "0", "membership.seeds", "",
			"membership.address", Loopback.host(Platform.REAL), "membership.advertise.host", "",
			"membership.advertise.interface", "", "membership.advertise.network", "", "membership.advertise.port", "",
			"membership.allowed-networks", "");

	/**
	 * The overrides for tests in an in-memory cluster.
	 * <p>
	 * These tests use port 3301, because port 0 (any free port) would break seed
	 * addresses. A seed address without a port inherits the value of {@code
	 * membership.port}, and 0 is not a valid port for a seed.
	 */
	private static final Map<String, Object> IN_MEMORY_OVERRIDES = Map.of("membership.port", "3301",
			"membership.port-auto-increment", "true", "membership.address", "", "membership.advertise.host", "",
			"membership.advertise.interface", "", "membership.advertise.network", "", "membership.advertise.port", "",
			"membership.allowed-networks", "");

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configAttributes) {
		AutoConfigureTestMembership inMemory = TestContextAnnotationUtils.findMergedAnnotation(testClass,
				AutoConfigureTestMembership.class);
		Map<String, Object> properties = new HashMap<>(COMMON_OVERRIDES);
		properties.putAll((inMemory != null) ? IN_MEMORY_OVERRIDES : SOCKET_OVERRIDES);
		return new TestPropertiesContextCustomizer(properties, inMemory == null || inMemory.exclusiveLocks());
	}

}
