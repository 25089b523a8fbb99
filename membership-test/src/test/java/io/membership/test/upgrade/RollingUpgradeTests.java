package io.membership.test.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.membership.test.VirtualHost;
import io.membership.test.VirtualNetwork;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A mesh of all released versions, upgraded while it runs.
 */
@Timeout(60)
class RollingUpgradeTests {

	private static List<EarlierEngine> releases;

	private final VirtualNetwork network = new VirtualNetwork(42);

	private final List<VirtualHost> hosts = new ArrayList<>();

	private final List<Instance> instances = new ArrayList<>();

	private final Map<String, String> expected = new TreeMap<>();

	private final ConcurrentLinkedQueue<String> troubles = new ConcurrentLinkedQueue<>();

	@BeforeAll
	static void load() throws IOException {
		releases = EarlierEngine.all();
	}

	@AfterAll
	static void unload() throws IOException {
		for (EarlierEngine release : releases) {
			release.close();
		}
	}

	@ParameterizedTest
	@CsvSource({ "default, NONE, ''", "orders, NONE, ''", "default, AES_256_CBC, a pass phrase",
			"orders, AES_256_GCM, a pass phrase", "default, AES_256_GCM, \u00fe\u00ff" })
	void aMeshOfEarlierMembersIsReplacedOneByOne(String mesh, String cipher, String key)
			throws ReflectiveOperationException {
		int size = 2 * releases.size();
		for (int i = 0; i < size; i++) {
			this.hosts.add(this.network.host("host-" + i));
			EarlierEngine earlier = releases.get(i % releases.size());
			this.instances.add(earlier.start(this.hosts.get(i), mesh, "host-0:3301", cipher, key,
					payload(i, earlier.getName()), this.troubles::add));
		}
		awaitAll();
		for (int i = 0; i < size; i++) {
			this.instances.get(i).stop();
			this.network.run(Duration.ofSeconds(2));
			this.hosts.set(i, this.network.host("host-" + i));
			this.instances.set(i, new Application(this.hosts.get(i), mesh, "host-" + (i + 1) % size + ":3301", cipher,
					key, payload(i, "today"), this.troubles::add));
			awaitAll();
		}
		this.instances.forEach(Instance::stop);
	}

	/** All types that the format has, and what an application says as a service. */
	private Map<String, Object> payload(int number, String version) {
		Map<String, Object> payload = new TreeMap<>(Map.of("number", number, "version", version, "half", 0.5, "list",
				List.of(1L << 40, true, "ü"), "binary", new byte[] { 1, -1 }, "uuid", new UUID(1, number)));
		payload.put("discovery", Map.of("s", "orders", "a", 1, "h", "web", "p", 8443, "t", true, "m", 9090, "c",
				"/shop", "z", "eu-1", "v", version, "d", Map.of("weight", "5")));
		this.expected.put("host-" + number + ":3301", "alive " + Application.text(payload));
		return payload;
	}

	private void awaitAll() {
		for (int i = 0; i < 100 && !areAllRight(); i++) {
			this.network.run(Duration.ofMillis(100));
		}
		assertThat(this.instances).extracting(Instance::members).containsOnly(this.expected);
		this.network.run(Duration.ofSeconds(20));
		assertThat(this.hosts).allMatch((host) -> host.awaitListeners(Duration.ofSeconds(10)));
		assertThat(this.troubles).isEmpty();
	}

	private boolean areAllRight() {
		return this.instances.stream().allMatch((instance) -> instance.members().equals(this.expected));
	}

}
