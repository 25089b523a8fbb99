package io.membership.spring.boot.autoconfigure.deployment;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import tools.jackson.databind.JsonNode;

import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * Sends the test's commands and queries to the caller's HTTP port. Every status other
 * than a success throws an exception.
 */
final class CallerClient {

	private static final String KEYS = "/actuator/membershipkeys";

	private final RestClient http;

	CallerClient(String address) {
		JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory(
				HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
		requests.setReadTimeout(Duration.ofMinutes(5));
		this.http = RestClient.builder().requestFactory(requests).baseUrl("http://" + address).build();
	}

	void startLoad(int callsPerSecond) {
		post("/load/" + callsPerSecond, Map.of()).toBodilessEntity();
	}

	void stopLoad() {
		this.http.delete().uri("/load").retrieve().toBodilessEntity();
	}

	/** Returns the HTTP addresses that discovery lists. */
	List<String> discoveredAddresses() {
		return get("/instances").valueStream().map(JsonNode::asString).toList();
	}

	/** Returns the trigger time of each committed run, in ascending epoch seconds. */
	List<Long> jobRuns() {
		return get("/job-runs").valueStream().map(JsonNode::asLong).toList();
	}

	int databasePort() {
		return get("/database-port").asInt();
	}

	/** Installs a key on all members, uses it, and removes the previous key. */
	void rotateKey(String key, boolean force) {
		JsonNode installed = post(KEYS, Map.of("key", key, "scope", "cluster", "force", force)).body(JsonNode.class);
		String previous = installed.get("results").iterator().next().get("keys").get(0).asString();
		post(KEYS + "/" + installed.get("fingerprint").asString(),
				Map.of("action", "use", "scope", "cluster", "force", force))
			.toBodilessEntity();
		this.http.delete().uri(KEYS + "/" + previous + "?scope=cluster&force=" + force).retrieve().toBodilessEntity();
	}

	void setPropertyEverywhere(String name, String value) {
		post("/actuator/busenv", Map.of("name", name, "value", value)).toBodilessEntity();
	}

	/** Refreshes one instance after the other. */
	void refreshEverywhere() {
		post("/actuator/busrefresh", Map.of()).toBodilessEntity();
	}

	private JsonNode get(String path) {
		return this.http.get().uri(path).retrieve().body(JsonNode.class);
	}

	private RestClient.ResponseSpec post(String path, Map<String, ?> body) {
		return this.http.post().uri(path).contentType(MediaType.APPLICATION_JSON).body(body).retrieve();
	}

}
