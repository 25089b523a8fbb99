package io.membership.spring.boot.autoconfigure.balance;

import java.util.List;

import io.membership.MemberStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.cloud.client.ServiceInstance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Tests that calls stay in their zone as far as an even load allows. Each letter in the
 * test data is an instance or a caller in the zone with that name. Comments cite the bug
 * reports about other products that the tests reproduce.
 */
class ZoneFlowTests {

	private final Fleet fleet = new Fleet();

	@ParameterizedTest
	@CsvSource({
			// kubernetes/kubernetes#122437: 4, 4 and 3 instances per zone disable zone
			// routing
			"aaaabbbbccc, abc",
			// kubernetes/kubernetes#114215: fewer than three instances in a zone disable
			// it too
			"abcc, abc",
			// envoyproxy/envoy#28419: callers and instances have equally many zones, but
			// not the same ones
			"ac, ab", "aaaaaab, aabbcc", "abc, a", "abc, aaaab", "a, bc" })
	void loadIsEvenWithMinimalCrossZoneTraffic(String instances, String callers) {
		this.fleet.addIn(instances);
		assertBest(instances, callers, this.fleet.callersIn(callers));
	}

	/**
	 * kubernetes/enhancements#3642: a rolling restart with two instances per zone
	 * disables zone routing.
	 */
	@Test
	void routingIsOptimalAtEachStepOfARollingRestart() {
		String zones = "aabbcc";
		this.fleet.addIn(zones);
		List<BalancePolicy> callers = this.fleet.callersIn("abc");
		for (int i = 0; i < zones.length(); i++) {
			ServiceInstance gone = this.fleet.instances.remove(i);
			assertBest(zones.substring(0, i) + zones.substring(i + 1), "abc", callers);
			this.fleet.instances.add(i, gone);
			assertBest(zones, "abc", callers);
		}
	}

	/** envoyproxy/envoy#37275: the instance in the zone of a quiet caller stays idle. */
	@Test
	void callerIsCountedUntilItIsIdleForAWholePeriod() {
		this.fleet.addIn("abc");
		List<BalancePolicy> busy = this.fleet.callersIn("abc").subList(0, 2);
		this.fleet.passMinute();
		Fleet.assertRatio(this.fleet.loads(busy), 1, 1, 0);
		this.fleet.passMinute();
		assertBest("abc", "ab", busy);
	}

	@Test
	void suspectedCallerIsCountedButDeadCallerIsNot() {
		this.fleet.addIn("ab");
		BalancePolicy caller = this.fleet.callersIn("AB").get(0);
		this.fleet.setStatus(3, MemberStatus.SUSPECT);
		Fleet.assertRatio(this.fleet.loads(caller), 1, 0);
		this.fleet.setStatus(3, MemberStatus.DEAD);
		this.fleet.pass(1);
		Fleet.assertRatio(this.fleet.loads(caller), 1, 1);
	}

	/** Callers that run earlier releases publish no entry and use round robin. */
	@Test
	void otherApplicationsAndCallersThatDoNotBalanceLeaveTheLoadEven() {
		this.fleet.addIn("ab");
		BalancePolicy rare = this.fleet.caller(0, "reports", "b");
		Fleet.assertRatio(this.fleet.loads(rare), 1, 1);
		this.fleet.setPayload(Fleet.uri(1), Callers.PAYLOAD_KEY,
				List.of(2L, "shop", "b", List.of(Callers.id("orders"))));
		Fleet.assertRatio(this.fleet.loads(this.fleet.caller(0), this.fleet.callersIn("a").get(0)), 1, 1);
	}

	@Test
	void callerWithAFullPayloadSpreadsCallsOverAllZones() {
		this.fleet.addIn("ab");
		this.fleet.callersIn("a");
		this.fleet.isPayloadFull = true;
		Fleet.assertRatio(this.fleet.loads(this.fleet.callersIn("b")), 1, 1);
	}

	@Test
	void otherZonesRelieveANewInstanceAndAnInstanceWithoutAZoneGetsItsShare() {
		this.fleet.add(5, "z", "a");
		this.fleet.addIn("b");
		this.fleet.add(Fleet.OLD);
		List<BalancePolicy> callers = List.of(this.fleet.caller(30, "shop", "a"), this.fleet.caller(30, "shop", "b"));
		this.fleet.loads(callers);
		this.fleet.pass(1);
		Fleet.assertRatio(this.fleet.loads(callers), 0.2, 1, 1);
	}

	private void assertBest(String instances, String zones, List<BalancePolicy> callers) {
		Fleet.assertRatio(this.fleet.loads(callers), instances.chars().mapToDouble((zone) -> 1).toArray());
		double crossing = 0;
		for (int caller = 0; caller < callers.size(); caller++) {
			double[] loads = this.fleet.loads(callers.get(caller));
			for (int i = 0; i < loads.length; i++) {
				crossing += (instances.charAt(i) != zones.charAt(caller)) ? loads[i] / callers.size() : 0;
			}
		}
		assertThat(crossing).isCloseTo(leastCrossing(instances, zones), within(0.004));
	}

	static double leastCrossing(String instances, String callers) {
		return callers.chars()
			.distinct()
			.mapToDouble((zone) -> Math.max(0, part(callers, zone) - part(instances, zone)))
			.sum();
	}

	private static double part(String zones, int zone) {
		return (double) zones.chars().filter((each) -> each == zone).count() / zones.length();
	}

}
