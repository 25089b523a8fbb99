package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that new instances receive their load gradually. Comments cite the bug reports
 * about other products that the tests reproduce.
 */
class InstanceWarmUpTests {

	private final SimulatedServiceFleet fleet = new SimulatedServiceFleet();

	/** istio/istio#42236: the second of two pods immediately gets half of the calls. */
	@Test
	void theShareGrowsWhileTheListStaysTheSame() {
		this.fleet.add(SimulatedServiceFleet.WARMED_UP_AGE);
		this.fleet.add(0);
		LoadBalancingPolicy caller = this.fleet.caller(30);
		for (double part : new double[] { 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1 }) {
			SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, part);
			this.fleet.advanceSeconds(6);
		}
	}

	@Test
	void loadIsEvenIfAllInstancesStartedTogether() {
		IntStream.of(9, 9, 9).forEach(this.fleet::add);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(this.fleet.caller(30)), 1, 1, 1);
	}

	@Test
	void ratiosRemainWhenTheLastWarmInstanceLeaves() {
		IntStream.of(SimulatedServiceFleet.WARMED_UP_AGE, 27, 24, 0).forEach(this.fleet::add);
		LoadBalancingPolicy caller = this.fleet.caller(30);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 0.9, 0.8, 0.1);
		this.fleet.instances.remove(0);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 0.9, 0.8, 0.1);
	}

	/** envoyproxy/envoy#29008: a second new host ends the warm-up of the first. */
	@Test
	void eachNewInstanceWarmsUpIndependently() {
		IntStream.of(SimulatedServiceFleet.WARMED_UP_AGE, 15).forEach(this.fleet::add);
		LoadBalancingPolicy caller = this.fleet.caller(30);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 0.5);
		this.fleet.add(0);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 0.5, 0.1);
	}

	/**
	 * envoyproxy/envoy#26290: a second new host causes a short traffic surge on the
	 * first.
	 */
	@Test
	void changeOfTheInstanceListCausesNoSurge() {
		this.fleet.add(SimulatedServiceFleet.WARMED_UP_AGE);
		ServiceInstance first = this.fleet.add(0);
		LoadBalancingPolicy caller = this.fleet.caller(30);
		for (int i = 0; i < 10; i++) {
			this.fleet.add(0);
			assertThat(Stream.generate(() -> caller.choose(this.fleet.instances, null)).limit(20).filter(first::equals))
				.hasSizeLessThanOrEqualTo(3);
		}
	}

	/** istio/istio#59666: after scaling from 1 to 20 pods, one pod never gets a call. */
	@Test
	void noInstanceStarves() {
		IntStream.range(0, 20).forEach((i) -> this.fleet.add((i == 0) ? SimulatedServiceFleet.WARMED_UP_AGE : 0));
		LoadBalancingPolicy caller = this.fleet.caller(60);
		assertThat(Arrays.stream(this.fleet.loads(caller))).allMatch((load) -> load > 0.03);
		this.fleet.advanceSeconds(60);
		assertThat(Arrays.stream(this.fleet.loads(caller))).allMatch((load) -> load > 0.045);
	}

	/**
	 * Guards against the bug istio/api#2153. In that bug, a pod repeats its warm-up after
	 * it was briefly not ready.
	 */
	@Test
	void oldInstanceDoesNotWarmUpWhenACallerFirstSeesIt() {
		this.fleet.addInZones("aa");
		LoadBalancingPolicy caller = this.fleet.caller(30);
		caller.choose(this.fleet.instances.subList(0, 1), null);
		this.fleet.advanceSeconds(60);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 1);
	}

	@Test
	void ageIsMeasuredOnTheClockOfTheInstance() {
		IntStream.of(SimulatedServiceFleet.WARMED_UP_AGE, 15 - 3600, 6 + 3600).forEach(this.fleet::add);
		this.fleet.setClock(1, null);
		this.fleet.setClock(2, Duration.ofHours(-1));
		LoadBalancingPolicy caller = this.fleet.caller(30);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 1, 0.2);
		assertThat(this.fleet.probed).containsExactly(SimulatedServiceFleet.uri(1));
		this.fleet.setClock(1, Duration.ofHours(1));
		this.fleet.advanceSeconds(3);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 0.6, 0.3);
	}

	/**
	 * The ready time is the time at which the application finished starting. Older
	 * releases of this library do not publish the ready time. They publish only the
	 * process start time, or no time at all. This test covers such instances too.
	 */
	@Test
	void ageCountsFromTheReadyTimeOrElseFromTheProcessStart() {
		this.fleet.add(0, "b", null);
		IntStream.of(15, 90, 90).forEach(this.fleet::add);
		this.fleet.setPayload(SimulatedServiceFleet.uri(2), ReadyTimePublisher.PAYLOAD_KEY,
				List.of(1L, this.fleet.millis - 6000));
		this.fleet.setPayload(SimulatedServiceFleet.uri(3), ReadyTimePublisher.PAYLOAD_KEY,
				List.of(2L, this.fleet.millis));
		this.fleet.instances.add(new DefaultServiceInstance("of another registry", "orders", "other", 80, false));
		SimulatedServiceFleet.assertRatio(this.fleet.loads(this.fleet.caller(30)), 1, 0.5, 0.2, 1, 1);
	}

	@Test
	void weightsAndAgesMultiply() {
		this.fleet.add(15, "d", Map.of("weight", 8));
		Stream.of("3", "0", "0.5", "heavy", "-2")
			.forEach((weight) -> this.fleet.add(SimulatedServiceFleet.WARMED_UP_AGE, "d", Map.of("weight", weight)));
		LoadBalancingPolicy caller = this.fleet.caller(30);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 4, 3, 0, 0.5, 1, 1);
		assertThat(caller.explain(this.fleet.instances, false).get(0).reason())
			.isEqualTo("warming up, at 50 %; weight 8");
	}

	@Test
	void instancesWithWeightZeroGetCallsOnlyIfNoOtherIsLeft() {
		Stream.of("1", "0", "0").forEach((weight) -> this.fleet.add(0, "z", weight, "d", Map.of("weight", weight)));
		LoadBalancingPolicy caller = this.fleet.caller(30, "shop", "0");
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 0, 0);
		this.fleet.instances.remove(0);
		SimulatedServiceFleet.assertRatio(this.fleet.loads(caller), 1, 1);
	}

	@Test
	void weightsOfACustomWeightFunctionAreNotAppliedTwice() {
		this.fleet.add(0, "d", Map.of("weight", 0.25));
		ServiceInstance heavy = this.fleet.add(0, "d", Map.of("weight", 0.75));
		this.fleet.instances.addAll(List.of(heavy, heavy));
		SimulatedServiceFleet.assertRatio(this.fleet.loads(this.fleet.caller(30)), 1, 3, 0, 0);
	}

	@Test
	@Tag("slow")
	void warmUpHalvesTheTailLatencyOfARollingDeployment() {
		assertThat(RollingDeploymentSimulation.p99Millis(30, true))
			.isLessThan(RollingDeploymentSimulation.p99Millis(0, true) / 2);
	}

}
