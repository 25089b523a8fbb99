package io.membership.sample;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the steps of the manual's demo in order, with shorter protocol periods.
 */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT,
		properties = { "membership.port=0", "membership.address=127.0.0.1", "membership.protocol-period=200ms",
				"membership.ack-timeout=100ms", "membership.suspect-timeout=1s", "membership.anti-entropy-period=1s",
				"membership.discovery.warm-up=1s", "membership.exclusive.lease=4s",
				"membership.exclusive.commit-timeout=1s", "shop.restock-cron=* * * * * *" })
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class SampleApplicationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final HttpClient client = HttpClient.newHttpClient();

	@LocalServerPort
	private int port;

	@Test
	@Order(1)
	void showsFiveAliveMembers() {
		await().atMost(TIMEOUT).untilAsserted(() -> {
			assertThat(MembersResponse.of(get("/members")).withStatus("alive")).hasSize(5);
			assertThat(get("/actuator/membership")).contains("\"alive\":5");
			assertThat(get("/actuator/prometheus")).contains("membership_members{status=\"alive\"} 5.0");
			assertThat(get("/actuator/health")).contains("\"membership\":{").contains("\"status\":\"UP\"");
			assertThat(get("/membership/state")).contains("\"zone\":\"west\"", "\"zone\":\"east\"")
				.doesNotContain("demo-");
		});
		assertThat(get("/membership/")).contains("<title>Membership</title>");
	}

	@Test
	@Order(2)
	void greetingReachesAllMembers(CapturedOutput output) {
		assertThat(post("/greetings?text=hello")).isEqualTo(204);
		await().untilAsserted(
				() -> assertThat(output).contains("Received greeting: hello", "demo-1 received", "demo-4 received"));
	}

	@Test
	@Order(3)
	void priceChangeEvictsTheCacheOfEveryInventory() {
		awaitPriceFromInventories(450, 3);
		assertThat(status("PUT", "/products/tea?price=500")).isEqualTo(200);
		awaitPriceFromInventories(500, 3);
	}

	@Test
	@Order(4)
	void orderReachesEveryInventoryAsAnEvent(CapturedOutput output) {
		assertThat(post("/orders?product=coffee")).isEqualTo(200);
		await()
			.until(() -> output.getOut().lines().filter((line) -> line.contains("Order placed: coffee")).count() == 3);
	}

	@Test
	@Order(5)
	void priceChangeOnAnInventoryIsPushedToTheStorefrontsBrowser() throws Exception {
		assertThat(get("/shop.html")).contains("new EventSource(\"product-updates\")");
		try (Stream<String> events = this.client
			.send(HttpRequest.newBuilder(uri("/product-updates")).build(), HttpResponse.BodyHandlers.ofLines())
			.body()) {
			CompletableFuture<Boolean> received = CompletableFuture.supplyAsync(
					() -> events.anyMatch((line) -> line.startsWith("data: {\"name\":\"coffee\",\"price\":777,")));
			// The inventory instances learn of the first subscriber by gossip
			await().atMost(TIMEOUT)
				.until(() -> status("PUT", "/products/coffee?price=777") == 200 && received.isDone());
			assertThat(received).isCompletedWithValue(true);
		}
	}

	@Test
	@Order(6)
	void rejectsUnknownProductsAndNegativePrices() {
		assertThat(post("/orders?product=cocoa")).isEqualTo(404);
		assertThat(status("PUT", "/products/tea?price=-1")).isEqualTo(400);
	}

	@Test
	@Order(7)
	void callsAndJobFailOverWhenTheHolderCrashes() {
		await().atMost(TIMEOUT).until(() -> status("PUT", "/products/tea?price=500") == 200);
		// After startup, the lock may still be moving to the preferred instance
		String holder = await().atMost(TIMEOUT)
			.until(this::lock, (lock) -> lock.path("waiting").asString("").contains("is the preferred instance"))
			.path("holder")
			.asString();
		assertThat(post("/demo/members/" + holder + "/crash")).isEqualTo(204);

		awaitStatus(holder, "dead");
		assertThat(awaitPriceFromInventories(500, 2)).doesNotContain(holder);
		await().atMost(TIMEOUT).untilAsserted(() -> {
			JsonNode lock = lock();
			assertThat(lock.path("holder").asString("")).isNotIn("", holder);
			assertThat(lock.path("reason").asString("")).isNotEqualTo("released");
			assertThat(lock.path("jobs").findValuesAsString("holder")).containsExactly(lock.path("holder").asString());
		});
		assertThat(get("/actuator/membershiphistory?uri=" + holder)).contains("\"to\":\"dead\"", "\"evidence\":{");

		assertThat(post("/demo/members/" + holder + "/start")).isEqualTo(204);
		awaitStatus(holder, "alive");
	}

	@Test
	@Order(8)
	void stoppedMemberLeavesAndRestarts() {
		String uri = MembersResponse.of(get("/members")).named("demo-4");
		assertThat(post("/demo/members/" + uri + "/stop")).isEqualTo(204);
		awaitStatus(uri, "left");
		assertThat(post("/demo/members/" + uri + "/start")).isEqualTo(204);
		awaitStatus(uri, "alive");
	}

	@Test
	@Order(9)
	void unknownDemoMemberIsNotFound() {
		assertThat(post("/demo/members/localhost:1/stop")).isEqualTo(404);
	}

	@Test
	@Order(10)
	void rootRedirectsToTheDashboard() {
		HttpResponse<String> response = send(HttpRequest.newBuilder(uri("/")).build());
		assertThat(response.statusCode()).isEqualTo(302);
		assertThat(response.headers().firstValue("Location").map(response.uri()::resolve)).contains(uri("/membership"));
	}

	/** The dashboard's script recognizes this reason, and rewords it. */
	@Test
	@Order(11)
	void instanceReportsAFullShareAfterItsWarmUp() {
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(get("/membership/call-shares?service=inventory"))
				.contains("\"reason\":\"full share\""));
	}

	/** Waits until that many instances have answered with the price, and returns them. */
	private Set<String> awaitPriceFromInventories(int price, int count) {
		Set<String> instances = new HashSet<>();
		await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
			JsonNode product = JsonMapper.shared().readTree(get("/products/tea"));
			if (product.path("price").asInt(-1) == price) {
				instances.add(product.path("servedBy").asString());
			}
			return instances.size() == count;
		});
		return instances;
	}

	private JsonNode lock() {
		return JsonMapper.shared().readTree(get("/membership/exclusive")).path("works").path(0);
	}

	private void awaitStatus(String uri, String status) {
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(MembersResponse.of(get("/members")).withStatus(status)).contains(uri));
	}

	private String get(String path) {
		return send(HttpRequest.newBuilder(uri(path)).build()).body();
	}

	private int post(String path) {
		return status("POST", path);
	}

	private int status(String method, String path) {
		return send(HttpRequest.newBuilder(uri(path)).method(method, HttpRequest.BodyPublishers.noBody()).build())
			.statusCode();
	}

	private URI uri(String path) {
		return URI.create("http://localhost:" + this.port + path);
	}

	private HttpResponse<String> send(HttpRequest request) {
		return this.client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
	}

}
