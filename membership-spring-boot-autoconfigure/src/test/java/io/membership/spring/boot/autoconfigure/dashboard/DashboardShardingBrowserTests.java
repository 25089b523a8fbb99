package io.membership.spring.boot.autoconfigure.dashboard;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests what the dashboards of real nodes show of a sharded job in a headless Chromium.
 */
@Timeout(240)
@Tag("slow")
class DashboardShardingBrowserTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(90);

	private static final List<String> KEYS = IntStream.range(0, 40).mapToObj(String::valueOf).toList();

	private final CompletableFuture<Void> saves = new CompletableFuture<>();

	@AutoClose
	private final HeadlessBrowser browser = HeadlessBrowser.start();

	@Test
	void bothSidesMarkAHandoverUntilItsSavesHaveEnded() {
		try (ConfigurableApplicationContext first = start();
				ConfigurableApplicationContext second = start("membership.seeds=" + uri(first),
						"membership.ownership.weight=3")) {
			try {
				callAllKeys(serve(declare(first))).join();
				open(first, 1280);
				awaitText("#shards", "rooms", "100.0 %", "40 keys in memory");
				assertThat(this.browser.visibleTexts("#shards .mark")).isEmpty();

				open(second, 390);
				await().until(() -> this.browser.driver().findElement(By.id("work")).isDisplayed());
				this.browser.driver().findElement(By.id("work")).sendKeys("rooms", Keys.ENTER);
				awaitText("#owner", "Enter a key");

				open(first, 1280);
				CompletableFuture<Void> calls = callAllKeys(serve(declare(second)));
				awaitText("#shards", "25.0 %", "75.0 %", uri(second).toString(), "Handover waits",
						"This node has been saving");
				this.browser.screenshot(Path.of("target", "handover-of-the-old-owner.png"));
				open(second, 390);
				awaitText("#shards", "Handover waits", "release its keys", "Calls wait");
				this.browser.screenshot(Path.of("target", "handover-of-the-next-owner.png"));

				this.saves.complete(null);
				calls.join();
				await().until(() -> this.browser.visibleTexts("#shards .mark").isEmpty());
				open(first, 390);
				awaitText("#shards", "25.0 %");
				await().until(() -> this.browser.visibleTexts("#shards .mark").isEmpty());
			}
			finally {
				this.saves.complete(null);
			}
		}
	}

	@Test
	void marksAJobWithoutParticipantsAndThenWithoutAQuorum() {
		try (ConfigurableApplicationContext only = start("membership.ownership.minimum-members=2")) {
			ShardedJob<String> rooms = declare(only);
			open(only, 1280);
			awaitText("#shards .mark", "No owner");
			serve(rooms);
			await().until(() -> this.browser.visibleTexts("#shards .mark").equals(List.of("No quorum")));
		}
	}

	@Test
	void backsOffWhileTheRequestIsRefused() {
		// Refuses the first eight requests, and records the delays instead of waiting
		this.browser.driver().executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", """
				const [send, schedule] = [fetch, setTimeout];
				window.delays = [];
				window.fetch = async (url, options) => (String(url).includes('/shards') && delays.length < 8)
					? new Response('', { status: 404 }) : send(url, options);
				window.setTimeout = (task, delay, ...rest) =>
					schedule(task, (task.name === 'pollShards' && delays.push(delay) <= 8) ? 0 : delay, ...rest);"""));
		try (ConfigurableApplicationContext only = start()) {
			serve(declare(only));
			open(only, 1280);
			awaitText("#shards", "rooms");
			assertThat(this.browser.run("return delays.slice(0, 9).map((delay) => delay / 1000).join(' ')"))
				.isEqualTo("1 2 4 8 16 32 60 60 1");
		}
	}

	private ShardedJob<String> declare(ConfigurableApplicationContext instance) {
		return instance.getBean(ClusterShards.class).writeBehind("rooms", (key) -> key, (_, _) -> this.saves.join());
	}

	private static ShardedOperation<Void, String> serve(ShardedJob<String> job) {
		return job.handle("name", Void.class, String.class, (name, _) -> name);
	}

	private static CompletableFuture<Void> callAllKeys(ShardedOperation<Void, String> operation) {
		return CompletableFuture
			.allOf(KEYS.stream().map((key) -> operation.send(key, null, TIMEOUT)).toArray(CompletableFuture[]::new));
	}

	private void open(ConfigurableApplicationContext instance, int width) {
		this.browser.emulate(width);
		this.browser.driver().get(DashboardApplication.url(instance) + "/membership");
	}

	private void awaitText(String selector, String... parts) {
		await().untilAsserted(() -> assertThat(String.join("", this.browser.visibleTexts(selector))).contains(parts));
	}

	private static ConfigurableApplicationContext start(String... properties) {
		return new SpringApplicationBuilder(DashboardApplication.class).web(WebApplicationType.SERVLET)
			.properties(LoopbackCluster.properties("test.needs=json", "server.port=0",
					"membership.dashboard.enabled=true", "membership.encryption.key=" + LoopbackCluster.KEY,
					"membership.suspect-timeout=30s", "spring.lifecycle.timeout-per-shutdown-phase=90s"))
			.properties(properties)
			.run();
	}

	private static MemberUri uri(ConfigurableApplicationContext context) {
		return context.getBean(Membership.class).myself().uri();
	}

}
