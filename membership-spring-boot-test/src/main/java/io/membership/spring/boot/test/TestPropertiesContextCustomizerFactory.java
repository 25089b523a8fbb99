package io.membership.spring.boot.test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Overrides membership properties in every Spring test, so that a test node cannot join a
 * real cluster. On real sockets the node binds a random port, so cached contexts do not
 * conflict. In an in-memory cluster, the production network settings are cleared.
 */
final class TestPropertiesContextCustomizerFactory implements ContextCustomizerFactory {

	/** Disables the discovery mechanisms that could find a real cluster. */
	private static final Map<String, Object> COMMON_OVERRIDES = Map.of("membership.broadcast.enabled", "false",
			"membership.jdbc.enabled", "false", "membership.snapshot-file", "");

	/** Uses a random port and clears the seeds, which would refer to real nodes. */
	private static final Map<String, Object> SOCKET_OVERRIDES = Map.of("membership.port", "0", "membership.seeds", "");

	/**
	 * Uses a fixed port instead of 0, because a seed without a port defaults to the
	 * node's own port.
	 */
	private static final Map<String, Object> IN_MEMORY_OVERRIDES = Map.of("membership.port", "3301",
			"membership.port-auto-increment", "true", "membership.address", "", "membership.advertise.host", "",
			"membership.advertise.interface", "", "membership.advertise.network", "", "membership.advertise.port", "",
			"membership.allowed-networks", "");

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configAttributes) {
		boolean isInMemory = TestContextAnnotationUtils.hasAnnotation(testClass, AutoConfigureTestMembership.class);
		Map<String, Object> properties = new HashMap<>(COMMON_OVERRIDES);
		properties.putAll(isInMemory ? IN_MEMORY_OVERRIDES : SOCKET_OVERRIDES);
		return new TestPropertiesContextCustomizer(properties);
	}

}
