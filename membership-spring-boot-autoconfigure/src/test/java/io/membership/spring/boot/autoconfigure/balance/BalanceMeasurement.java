package io.membership.spring.boot.autoconfigure.balance;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpServer;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.TestMesh;
import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryProperties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Prints the figures about the choice of an instance in docs/discovery.md. Runs only when
 * it is named. Nodes, web servers and callers share this process and loopback.
 */
class BalanceMeasurement {

	private final TestMesh mesh = new TestMesh();

	private final List<Membership> nodes = new ArrayList<>();

	private final List<HttpServer> servers = new ArrayList<>();

	private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

	@AfterEach
	void stop() {
		this.applications.forEach(ConfigurableApplicationContext::close);
		this.servers.forEach((server) -> server.stop(0));
		this.mesh.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 30, 60, 120 })
	void deployment(int warmUp) {
		System.out.printf("| warm-up %d s | p99 %.0f ms if instances get faster gradually, %.0f ms if at once |%n",
				warmUp, RollingDeployment.percentile(warmUp, true), RollingDeployment.percentile(warmUp, false));
	}

	@ParameterizedTest
	@ValueSource(strings = { "aaaabbbbccc", "aaaaaab" })
	void zones(String instances) throws IOException, InterruptedException {
		serve(instances);
		String zones = "abc";
		List<RestClient> callers = zones.chars()
			.mapToObj((zone) -> caller("membership.discovery.balance-zones=true",
					"membership.payload.zone=" + (char) zone))
			.toList();
		callers.forEach((caller) -> call(caller, 0));
		Thread.sleep(3000);
		int calls = 3000;
		int[] loads = new int[instances.length()];
		int crossing = 0;
		for (int i = 0; i < calls; i++) {
			int called = call(callers.get(i % 3), 0);
			loads[called]++;
			crossing += (instances.charAt(called) != zones.charAt(i % 3)) ? 1 : 0;
		}
		System.out.printf("| %s | deviation %.1f %% | crossing %.2f %%, at least %.2f %% |%n", instances,
				IntStream.of(loads)
					.mapToDouble((load) -> Math.abs(100.0 * load * loads.length / calls - 100))
					.max()
					.orElseThrow(),
				100.0 * crossing / calls, 100 * ZoneFlowTests.leastCrossing(instances, zones));
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "true, false", "true, true" })
	void keys(boolean crashes, boolean retries) throws IOException {
		serve("a".repeat(10));
		RestClient caller = caller("membership.discovery.affinity.header=X-User",
				"spring.cloud.loadbalancer.retry.enabled=" + retries);
		int[] before = IntStream.range(0, 3000).map((key) -> call(caller, key)).toArray();
		if (crashes) {
			this.nodes.get(5).crash();
		}
		else {
			this.nodes.get(5).leave();
		}
		this.servers.get(5).stop(0);
		int[] after = IntStream.range(0, before.length).map((key) -> call(caller, key)).toArray();
		System.out.printf("| crashes %s, retries %s | moved %.1f %% | failed %d |%n", crashes, retries, 100.0
				* IntStream.range(0, before.length).filter((key) -> before[key] != after[key]).count() / before.length,
				IntStream.of(after).filter((called) -> called < 0).count());
	}

	/** All get the same list in the same way. The last rounds count. */
	@Test
	void cost() {
		Fleet fleet = new Fleet();
		IntStream.range(0, 100).forEach((i) -> fleet.add(i, "z", "zone" + i % 3));
		Membership node = fleet.node(Fleet.uri(0));
		BalancePolicy policy = new BalancePolicy("orders", node, System::nanoTime,
				new WarmUp(Duration.ofSeconds(30), node, () -> fleet.millis * 1000),
				new Callers(node, "shop", "zone0", (delay) -> (task) -> {
				}));
		ObjectProvider<ServiceInstanceListSupplier> list = ServiceInstanceListSuppliers.toProvider("orders",
				fleet.instances.toArray(ServiceInstance[]::new));
		MembershipDiscoveryProperties.Affinity names = new MembershipDiscoveryProperties.Affinity();
		names.setHeader("X-User");
		MeshLoadBalancer ours = new MeshLoadBalancer("orders", list, policy, new CallKey(names));
		for (int round = 0; round < 5; round++) {
			time("round robin", new RoundRobinLoadBalancer(list, "orders"), "X-Other");
			time("warm-up and zones", ours, "X-Other");
			time("by key", ours, "X-User");
		}
	}

	private static void time(String name, ReactorServiceInstanceLoadBalancer balancer, String header) {
		Request<?>[] requests = new Request<?>[1024];
		Arrays.setAll(requests, (i) -> {
			MockClientHttpRequest call = new MockClientHttpRequest();
			call.getHeaders().add(header, "user" + i);
			return new DefaultRequest<>(new RequestDataContext(new RequestData(call)));
		});
		ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
		int calls = 2_000_000;
		long bytes = threads.getCurrentThreadAllocatedBytes();
		long nanos = threads.getCurrentThreadCpuTime();
		long ports = 0;
		for (int i = 0; i < calls; i++) {
			ports += balancer.choose(requests[i % requests.length]).block().getServer().getPort();
		}
		System.out.printf("| %s | %d ns | %d bytes |%n", name, (threads.getCurrentThreadCpuTime() - nanos) / calls,
				(threads.getCurrentThreadAllocatedBytes() - bytes) / calls);
		assertThat(ports).isEqualTo(80L * calls);
	}

	private void serve(String zones) throws IOException {
		for (int i = 0; i < zones.length(); i++) {
			String number = String.valueOf(i);
			HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
			server.createContext("/", (exchange) -> {
				exchange.getResponseHeaders().add("X-Instance", number);
				exchange.sendResponseHeaders(204, -1);
				exchange.close();
			});
			server.start();
			this.servers.add(server);
			this.nodes.add(this.mesh.start(Membership.builder()
				.bindAddress("127.0.0.1")
				.advertisedHost("127.0.0.1")
				.port(0)
				.payload("discovery",
						Map.of("s", "orders", "p", server.getAddress().getPort(), "z", zones.substring(i, i + 1)))));
			this.nodes.get(i).addMember(this.nodes.get(0).myself().uri());
		}
	}

	private RestClient caller(String... properties) {
		ConfigurableApplicationContext application = new SpringApplicationBuilder(Shop.class)
			.web(WebApplicationType.NONE)
			.properties("membership.address=127.0.0.1", "membership.port=0",
					"membership.seeds=" + this.nodes.get(0).myself().uri())
			.properties(properties)
			.run();
		this.applications.add(application);
		await()
			.until(() -> application.getBean(DiscoveryClient.class).getInstances("orders").size() == this.nodes.size());
		return application.getBean(RestClient.Builder.class).baseUrl("http://orders").build();
	}

	/** Returns the number of the instance that answered, or -1. */
	private static int call(RestClient caller, int key) {
		try {
			return Integer.parseInt(caller.get()
				.header("X-User", "user" + key)
				.retrieve()
				.toBodilessEntity()
				.getHeaders()
				.getFirst("X-Instance"));
		}
		catch (RestClientException ex) {
			return -1;
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	static class Shop {

		@Bean
		@LoadBalanced
		RestClient.Builder restClientBuilder() {
			return RestClient.builder().requestFactory(new SimpleClientHttpRequestFactory());
		}

	}

}
