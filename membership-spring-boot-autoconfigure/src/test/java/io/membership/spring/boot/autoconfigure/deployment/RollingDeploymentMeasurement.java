package io.membership.spring.boot.autoconfigure.deployment;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Counts the failed calls of {@linkplain InProcessDeployment rolling deployments} of five
 * instances, under 200 calls per second. It runs only when selected by name. Five
 * deployments run with the default drain delay, and one runs without a delay for
 * comparison. The caller uses round robin.
 */
class RollingDeploymentMeasurement {

	private static final int INSTANCES = 5;

	@ParameterizedTest
	@CsvSource({ "SERVLET, 0", "SERVLET, 250", "REACTIVE, 0", "REACTIVE, 250", "GRPC, 0", "GRPC, 250" })
	@Timeout(900)
	void deployments(InProcessDeployment.Server server, int roundTripMillis) throws Exception {
		measure(server, roundTripMillis, 1, "membership.discovery.drain-delay=0");
		assertThat(measure(server, roundTripMillis, 5)).isEmpty();
	}

	private static Map<String, Integer> measure(InProcessDeployment.Server server, int roundTripMillis, int deployments,
			String... properties) throws Exception {
		try (RollingDeployment deployment = new InProcessDeployment(server, Duration.ofMillis(roundTripMillis),
				properties)) {
			deployment.scaleTo(INSTANCES);
			deployment.startLoad(200);
			for (int i = 0; i < deployments; i++) {
				deployment.rollOut();
			}
			deployment.stopLoad();
			Ledger ledger = deployment.ledger();
			System.out.printf("| %s | round trip %d ms | %d deployments %s | %d calls | failed %s |%n", server,
					roundTripMillis, deployments, List.of(properties), ledger.calls(), ledger.failures());
			return ledger.failures();
		}
	}

}
