package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.AffinityKeyExtractor;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.PassiveHealthCheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import reactor.core.publisher.Flux;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests for {@link MembershipLoadBalancer}. */
@ExtendWith(OutputCaptureExtension.class)
class MembershipLoadBalancerTests {

	@Test
	void callsToAServiceWithoutInstancesAreLoggedOnce(CapturedOutput output) {
		ServiceInstanceListSupplier supplier = mock();
		given(supplier.get(any())).willReturn(Flux.just(List.of()));
		MembershipLoadBalancer balancer = new MembershipLoadBalancer("orders",
				new StaticListableBeanFactory(Map.of("supplier", supplier))
					.getBeanProvider(ServiceInstanceListSupplier.class),
				mock(), mock(), null);
		balancer.choose().repeat(1).blockLast();
		assertThat(output).containsOnlyOnce("No servers available for service: orders");
	}

	@Test
	void keyGoesOnlyToTheInstancesThatOutlierDetectionLeaves() {
		SimulatedServiceFleet fleet = new SimulatedServiceFleet();
		fleet.addInZones("aa");
		LoadBalancingPolicy policy = fleet.caller(0);
		List<ServiceInstance> others = new ArrayList<>(fleet.instances);
		others.remove(policy.choose(fleet.instances, "ann"));
		AffinityKeyExtractor keys = mock();
		given(keys.extract(any())).willReturn("ann");
		PassiveHealthCheck healthCheck = mock();
		given(healthCheck.candidatesFor("ann", fleet.instances)).willReturn(others);
		ServiceInstanceListSupplier supplier = mock();
		given(supplier.get(any())).willReturn(Flux.just(fleet.instances));
		MembershipLoadBalancer balancer = new MembershipLoadBalancer("orders",
				new StaticListableBeanFactory(Map.of("supplier", supplier))
					.getBeanProvider(ServiceInstanceListSupplier.class),
				policy, keys, healthCheck);
		assertThat(balancer.choose().block().getServer()).isIn(others);
	}

}
