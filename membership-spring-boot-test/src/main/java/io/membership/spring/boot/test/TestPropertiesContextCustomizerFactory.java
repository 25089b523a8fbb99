package io.membership.spring.boot.test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Lets the nodes of all tests bind any free port, so that cached contexts do not fight
 * for one, and find no real mesh in any way. Keeps what is configured for a real network
 * from a mesh in memory.
 */
final class TestPropertiesContextCustomizerFactory implements ContextCustomizerFactory {

	/** The mesh that these find is not for tests. */
	private static final Map<String, Object> EVERYWHERE = Map.of("membership.broadcast.enabled", "false",
			"membership.jdbc.enabled", "false", "membership.snapshot-file", "");

	/** Nobody can be greeted on any free port, and seeds would be real ones. */
	private static final Map<String, Object> ON_SOCKETS = Map.of("membership.port", "0", "membership.seeds", "");

	/** Not port 0, because seeds without a port have that of the node. */
	private static final Map<String, Object> IN_MEMORY = Map.of("membership.port", "3301",
			"membership.port-auto-increment", "true", "membership.address", "", "membership.advertise.host", "",
			"membership.advertise.interface", "", "membership.advertise.network", "", "membership.advertise.port", "",
			"membership.allowed-networks", "");

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configAttributes) {
		boolean isInMemory = TestContextAnnotationUtils.hasAnnotation(testClass, AutoConfigureTestMembership.class);
		Map<String, Object> properties = new HashMap<>(EVERYWHERE);
		properties.putAll(isInMemory ? IN_MEMORY : ON_SOCKETS);
		return new TestPropertiesContextCustomizer(properties);
	}

}
