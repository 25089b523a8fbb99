package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.AffinityKeyExtractor;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.mock.http.client.MockClientHttpRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Tests that the same affinity key always goes to the same instance. Comments cite the
 * bug reports about other products that the tests reproduce.
 */
class AffinityKeyRouterTests {

	private static final int KEYS = 5000;

	private final SimulatedServiceFleet fleet = new SimulatedServiceFleet();

	private final LoadBalancingPolicy caller = this.fleet.caller(0);

	/** jcmoraisjr/haproxy-ingress#146: two proxies number their servers differently. */
	@Test
	void callersAgreeRegardlessOfOrderAndZone() {
		this.fleet.addInZones("aabb");
		this.fleet.add(0);
		List<ServiceInstance> owners = owners(this.fleet.caller(30));
		Collections.reverse(this.fleet.instances);
		assertThat(owners(this.fleet.caller(30, "gateway", "b"))).isEqualTo(owners);
	}

	/**
	 * envoyproxy/envoy#22558: removing a host also moves the keys of the remaining hosts.
	 */
	@Test
	void onlyTheKeysOfARemovedInstanceMove() {
		this.fleet.addInZones("a".repeat(10));
		List<ServiceInstance> before = owners(this.caller);
		ServiceInstance removed = this.fleet.instances.remove(3);
		assertThat(differing(before, owners(this.caller))).containsOnly(removed).hasSizeBetween(400, 600);
	}

	/** envoyproxy/gateway#7561: a new pod appears to shuffle all keys. */
	@Test
	void newInstanceTakesItsShareAndNoOtherKeyMoves() {
		this.fleet.addInZones("a".repeat(9));
		List<ServiceInstance> before = owners(this.caller);
		ServiceInstance added = this.fleet.add(0);
		assertThat(differing(owners(this.caller), before)).containsOnly(added).hasSizeBetween(400, 600);
	}

	/**
	 * caddyserver/caddy#4809: requests fail although one of two upstreams is still
	 * available.
	 */
	@Test
	void theLastInstanceGetsAllKeys() {
		this.fleet.addInZones("aa");
		owners(this.caller);
		this.fleet.instances.remove(0);
		assertThat(owners(this.caller)).containsOnly(this.fleet.instances.get(0));
	}

	@Test
	void canaryOwnsKeysInProportionToItsWeight() {
		this.fleet.add(0, "d", Map.of("weight", 1_900_000));
		ServiceInstance canary = this.fleet.add(0, "d", Map.of("weight", 100_000));
		assertThat(Collections.frequency(owners(this.caller), canary)).isBetween(200, 300);
	}

	@ParameterizedTest
	@CsvSource({ "0, 0", "0.1, 238", "1.5, 2143" })
	void fractionalWeightDeterminesTheShareOfKeys(String weight, int expectedKeys) {
		ServiceInstance canary = this.fleet.add(0, "d", Map.of("weight", weight));
		this.fleet.addInZones("aa");
		assertThat(Collections.frequency(owners(this.caller), canary)).isCloseTo(expectedKeys,
				within(expectedKeys / 6));
	}

	@Test
	void keysMoveGraduallyAndOnlyTowardAWarmingInstance() {
		this.fleet.addInZones("aa");
		LoadBalancingPolicy warming = this.fleet.caller(100);
		List<ServiceInstance> before = owners(warming);
		ServiceInstance added = this.fleet.add(10);
		for (double factor : new double[] { 0.1, 0.4, 0.7, 1 }) {
			List<ServiceInstance> after = owners(warming);
			assertThat(differing(after, before)).containsOnly(added);
			assertThat(Collections.frequency(after, added) / (double) KEYS).isCloseTo(factor / (2 + factor),
					within(0.015));
			before = after;
			this.fleet.advanceSeconds(30);
		}
		assertThat(before).as("the owners for a caller without warm-up").isEqualTo(owners(this.caller));
	}

	/** caddyserver/caddy#2126: a request without the header fails. */
	@ParameterizedTest
	@CsvSource({ "Accept, text/plain,", "X-User, ' ',", "x-user, ann, ann", "Cookie, a=b; user=YW4=; c=d, YW4=",
			"Cookie, user=\"ann\", ann", "Cookie, superuser=ann,", "Cookie, user=," })
	void requestsWithoutAKeyAreBalancedNormally(String header, String value, String key) {
		ServiceSettings.Affinity names = new ServiceSettings.Affinity(null, "X-User", "user");
		MockClientHttpRequest call = new MockClientHttpRequest();
		call.getHeaders().add(header, value);
		assertThat(new AffinityKeyExtractor(names)
			.extract(new DefaultRequest<>(new RequestDataContext(new RequestData(call))))).isEqualTo(key);
		this.fleet.addInZones("aa");
		assertThat(Stream.generate(() -> this.caller.choose(this.fleet.instances, key)).limit(9).distinct())
			.hasSize((key != null) ? 1 : 2);
	}

	private List<ServiceInstance> owners(LoadBalancingPolicy policy) {
		return IntStream.range(0, KEYS).mapToObj((key) -> policy.choose(this.fleet.instances, "user" + key)).toList();
	}

	private static Stream<ServiceInstance> differing(List<ServiceInstance> first, List<ServiceInstance> second) {
		return IntStream.range(0, KEYS).filter((key) -> !first.get(key).equals(second.get(key))).mapToObj(first::get);
	}

}
