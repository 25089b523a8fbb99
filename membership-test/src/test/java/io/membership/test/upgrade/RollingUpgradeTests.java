package io.membership.test.upgrade;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.membership.net.DatagramPort;
import io.membership.net.LifelinePort;
import io.membership.net.Platform;
import io.membership.net.ProtocolThread;
import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import io.membership.test.VirtualHost;
import io.membership.test.VirtualNetwork;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests rolling upgrades of a cluster that mixes all released versions.
 */
@Timeout(60)
@Tag("slow")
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
	void clusterOfReleasedVersionsIsUpgradedOneNodeAtATime(String mesh, String cipher, String key)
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

	@Test
	void packetsFromAReleasedVersionCannotBeReplayedToARestartedProcess()
			throws ReflectiveOperationException, IOException {
		Instance earlier = releases.get(releases.size() - 1)
			.start(this.network.host("a"), "default", "a:3301", "AES_256_GCM", "a pass phrase", Map.of(),
					this.troubles::add);
		VirtualHost before = this.network.host("b");
		Instance predecessor = encrypted(before);
		before.unplug();
		predecessor.stop();
		DatagramPort recorder = this.network.host("b").bind(null, 3301, 1);
		earlier.publish("old");
		this.network.run(Duration.ofSeconds(2));
		recorder.close();
		VirtualHost host = this.network.host("b");
		Instance successor = encrypted(host);
		List<String> heard = new CopyOnWriteArrayList<>();
		successor.listen(heard::add);
		DatagramPort outsider = this.network.host("c").bind(null, 3301, 1);
		List<byte[]> repeated = new ArrayList<>();
		while (recorder.receive((datagram, length, from) -> repeated.add(datagram))) {
			outsider.send(repeated.get(repeated.size() - 1), recorder.localAddress());
		}
		earlier.publish("new");
		this.network.run(Duration.ofSeconds(2));
		assertThat(host.awaitListeners(Duration.ofSeconds(10))).isTrue();
		assertThat(repeated).isNotEmpty();
		assertThat(heard).containsExactly("new");
		successor.stop();
		earlier.stop();
	}

	@Test
	@SuppressWarnings("deprecation") // Released versions call the deprecated methods
	void releasesWithAFixedLifelinePortConnectOnlyToEachOther() throws ReflectiveOperationException {
		List<InetSocketAddress> listening = new ArrayList<>();
		List<InetSocketAddress> watched = new ArrayList<>();
		LifelinePort fixed = new LifelinePort() {

			@Override
			public boolean listen(InetSocketAddress address) {
				return listening.add(address);
			}

			@Override
			public Cancellable open(InetSocketAddress from, InetSocketAddress to, LifelineListener whenOver) {
				watched.add(to);
				return () -> watched.remove(to);
			}

		};
		for (int i = 0; i < 3; i++) {
			this.instances.add(releases.get(1)
				.start(with(fixed, Platform.class, this.network.host("old-" + i)), "default", "old-0:3301", "NONE", "",
						Map.of(), this.troubles::add));
			this.instances.add(new Application(this.network.host("new-" + i), "default", "old-0:3301", "NONE", "",
					Map.of(), this.troubles::add));
		}
		this.network.run(Duration.ofSeconds(10));
		assertThat(watched).hasSize(6).hasSameElementsAs(listening);
		assertThat(this.troubles).isEmpty();
		this.instances.forEach(Instance::stop);
	}

	/**
	 * Returns a proxy of a platform or its protocol thread that supplies the given
	 * lifeline port.
	 */
	private static Object with(LifelinePort lifelines, Class<?> type, Object original) {
		return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, (proxy, method, arguments) -> {
			Object result = method.invoke(original, arguments);
			return (result instanceof ProtocolThread) ? with(lifelines, ProtocolThread.class, result)
					: (result instanceof LifelinePort) ? lifelines : result;
		});
	}

	private Instance encrypted(VirtualHost host) {
		Instance instance = new Application(host, "default", "a:3301", "AES_256_GCM", "a pass phrase", Map.of(),
				this.troubles::add);
		this.network.run(Duration.ofSeconds(3));
		return instance;
	}

	/**
	 * Returns a payload with every value type of the wire format and a service discovery
	 * entry.
	 */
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
		List<String> heard = new CopyOnWriteArrayList<>();
		List<String> said = publishEverywhere(heard);
		this.network.run(Duration.ofSeconds(20));
		assertThat(this.hosts).allMatch((host) -> host.awaitListeners(Duration.ofSeconds(10)));
		assertThat(this.troubles).isEmpty();
		assertThat(heard).containsExactlyInAnyOrderElementsOf(said);
	}

	/**
	 * Publishes an event from every node that supports events, and returns the expected
	 * deliveries.
	 */
	private List<String> publishEverywhere(List<String> heard) {
		List<Integer> able = IntStream.range(0, this.instances.size())
			.filter((i) -> this.instances.get(i).listen((name) -> heard.add(i + " receives " + name)))
			.boxed()
			.toList();
		able.forEach((i) -> this.instances.get(i).publish(i.toString()));
		return able.stream()
			.flatMap((i) -> able.stream().filter((other) -> !other.equals(i)).map((other) -> i + " receives " + other))
			.toList();
	}

	private boolean areAllRight() {
		return this.instances.stream().allMatch((instance) -> instance.members().equals(this.expected));
	}

}
