package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that no call fails while a real instance shuts down.
 */
@Tag("slow")
class RollingDeploymentTests {

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void distantCallerLosesNoCall(RollingDeployment.Server server) throws Exception {
		try (RollingDeployment deployment = new RollingDeployment(server, Duration.ofMillis(250), 1)) {
			deployment.replaceInstances(1, 100);
			assertThat(deployment.calls.sum()).isPositive();
			assertThat(deployment.failures).isEmpty();
		}
	}

}
