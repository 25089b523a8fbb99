package io.membership.spring.boot.autoconfigure.dashboard;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.sample.SampleApplication;
import io.membership.sample.shop.ProductUpdate;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.messages.ClusterTopic;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Opens a storefront's {@code shop.html} in Chromium. This class is in the package of
 * {@link HeadlessBrowser}, which is not public.
 */
@SpringBootTest(classes = SampleApplication.class, webEnvironment = WebEnvironment.RANDOM_PORT,
		properties = { "demo.members=0", "server.address=127.0.0.1", "membership.port=0",
				"membership.address=127.0.0.1", ShopPageBrowserTests.DATABASE })
@DirtiesContext
@Tag("slow")
class ShopPageBrowserTests {

	static final String DATABASE = "spring.datasource.url=jdbc:h2:mem:page;DB_CLOSE_DELAY=-1";

	@AutoClose
	private final HeadlessBrowser browser = HeadlessBrowser.start();

	@LocalServerPort
	private int port;

	@Autowired
	private Membership storefront;

	@Autowired
	private JdbcClient jdbc;

	@BeforeEach
	void openThePage() {
		this.jdbc.sql("UPDATE product SET price = 450, stock = 10, version = 1").update();
		this.browser.narrow();
		this.browser.driver().get("http://127.0.0.1:" + this.port + "/shop.html");
	}

	@Test
	void lateUpdateDoesNotReplaceANewerPrice(@Autowired ClusterMessages messages) {
		try (ConfigurableApplicationContext _ = startInventory()) {
			awaitLive("tea", 450, 10);
			client().put().uri("/products/tea?price=500").retrieve().toBodilessEntity();
			client().put().uri("/products/tea?price=600").retrieve().toBodilessEntity();
			awaitLive("tea", 600, 10);
			this.browser.run("""
					window.livePrices = [];
					new MutationObserver(() => {
						if (document.getElementById("status").textContent === "Live") {
							livePrices.push(document.querySelector("#tea td").textContent);
						}
					}).observe(document.body, { subtree: true, childList: true });
					""");

			// One sender's messages keep their order, so the second shows that the first
			// has arrived
			this.jdbc.sql("UPDATE product SET price = 777, version = 2 WHERE name = 'coffee'").update();
			ClusterTopic<ProductUpdate> topic = messages.topic(ProductUpdate.TOPIC, ProductUpdate.class);
			topic.publish(new ProductUpdate("tea", 500, 10, 2, "slow:3301"));
			topic.publish(new ProductUpdate("coffee", 777, 10, 2, "slow:3301"));
			awaitLive("coffee", 777, 10);

			assertThat(this.browser.run("return [...new Set(livePrices)]")).isEqualTo(List.of("600"));
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 1280, 390 })
	void pageFollowsARestoredDatabaseWhoseVersionsAreLower(int width) {
		this.browser.emulate(width);
		this.jdbc.sql("UPDATE product SET price = 900, version = 41").update();
		try (ConfigurableApplicationContext _ = startInventory()) {
			awaitLive("tea", 900, 10);
			// A reconnect would also load the products, and so hide the fault. A new page
			// waits for 15 s before it reconnects.
			this.browser.driver().navigate().refresh();
			awaitLive("tea", 900, 10);
			this.browser.run("window.EventSource = undefined");

			this.jdbc.sql("UPDATE product SET price = 450, version = 1").update();
			client().put().uri("/products/tea?price=111").retrieve().toBodilessEntity();

			awaitLive("tea", 111, 10);
			awaitLive("coffee", 450, 10);
		}
	}

	@Test
	void pageWaitsForAnInventoryAndThenFollowsItsStockOnAPhone() {
		eventually().untilAsserted(() -> assertThat(row("tea")).isEqualTo("Waiting for the inventory||"));
		try (ConfigurableApplicationContext inventory = startInventory()) {
			awaitLive("tea", 450, 10);

			// The call is skipped until the instance has the lock
			eventually().until(() -> {
				ReflectionTestUtils.invokeMethod(inventory.getBean("stock"), "restock");
				return this.jdbc.sql("SELECT MAX(stock) FROM product").query(Integer.class).single() > 10;
			});
			awaitLive("tea", 450, 11);
			client().post().uri("/orders?product=tea").retrieve().toBodilessEntity();
			awaitLive("tea", 450, 10);

			this.browser.screenshot(Path.of("target", "shop-on-a-phone.png"));
			assertThat(this.browser
				.run("""
						document.querySelector("#tea .instance").textContent = "inventory0.inventory.shop.svc.cluster.local:3301";
						return document.documentElement.scrollWidth;
						"""))
				.isEqualTo(360L);
		}
	}

	@Test
	void cartKeepsItsItemsWhenItsOwnerCrashes() {
		try (ConfigurableApplicationContext other = start("storefront")) {
			Membership owner = other.getBean(Membership.class);
			eventually().until(() -> this.storefront.ownership("carts").owners("any", 2).size() == 2);
			String customer = IntStream.range(0, 100)
				.mapToObj((number) -> "customer" + number)
				.filter((name) -> this.storefront.ownership("carts").owners(name, 1).contains(owner.myself().uri()))
				.findFirst()
				.orElseThrow();
			this.browser.driver().get("http://127.0.0.1:" + this.port + "/shop.html?customer=" + customer);
			awaitTexts("#cart li, #kept-by", "Your cart is empty.", "Kept by " + owner.myself().uri());
			List.of("tea", "coffee", "tea").forEach(this::add);
			awaitTexts("#cart li", "1 × coffee", "2 × tea");

			owner.crash();
			awaitTexts("#cart li, #kept-by", "1 × coffee", "2 × tea", "Kept by " + this.storefront.myself().uri());
		}
	}

	@Test
	void failureOfTheCartIsAPlainSentence() {
		awaitTexts("#cart li", "Your cart is empty.");
		String unconfirmed = "We could not confirm that the tea was added. Check your cart before you try again.";
		this.jdbc.sql("ALTER TABLE cart_item RENAME TO hidden").update();
		try {
			add("tea");
			awaitTexts("[role=alert]", unconfirmed, "Your cart is not available right now. This page keeps trying.");
		}
		finally {
			this.jdbc.sql("ALTER TABLE hidden RENAME TO cart_item").update();
		}
		add("coffee");
		awaitTexts("[role=alert], #cart li", "", "", "1 × coffee");
	}

	private void add(String product) {
		this.browser.driver().findElement(By.cssSelector("#" + product + " button")).click();
	}

	private void awaitTexts(String selector, String... texts) {
		eventually().untilAsserted(() -> assertThat(this.browser.visibleTexts(selector)).containsExactly(texts));
	}

	private ConfigurableApplicationContext startInventory() {
		return start("inventory");
	}

	private ConfigurableApplicationContext start(String service) {
		return SpringApplication.run(SampleApplication.class, "--spring.profiles.active=" + service, "--demo.members=0",
				"--shop.restock-cron=-", "--server.port=0", "--server.address=127.0.0.1", "--membership.port=0",
				"--membership.address=127.0.0.1", "--membership.seeds=" + this.storefront.myself().uri(),
				"--" + DATABASE);
	}

	private RestClient client() {
		return RestClient.create("http://127.0.0.1:" + this.port);
	}

	private void awaitLive(String product, int price, int stock) {
		eventually().untilAsserted(() -> assertThat(row(product)).isEqualTo("Live|" + price + "|" + stock));
	}

	/** Returns the page's status with the product's price and stock. */
	private Object row(String product) {
		return this.browser.run("""
				const [price, stock] = document.getElementById(arguments[0]).querySelectorAll("td");
				return [document.getElementById("status"), price, stock].map((it) => it.textContent).join("|");
				""", product);
	}

	private static ConditionFactory eventually() {
		return await().atMost(Duration.ofSeconds(60)).pollInSameThread();
	}

}
