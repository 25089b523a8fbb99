package io.membership.sample.shop.inventory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.TopicRegistration;
import io.membership.sample.shop.ProductUpdate;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests what an inventory instance publishes for browsers.
 */
@SpringBootTest(properties = { "demo.members=0", "shop.restock-cron=-", "spring.datasource.url=jdbc:h2:mem:updates" })
@ActiveProfiles("inventory")
@AutoConfigureTestMembership
class ProductUpdatesTests {

	private final List<ProductUpdate> received = new CopyOnWriteArrayList<>();

	@Autowired
	private TestMesh mesh;

	@Autowired
	private JdbcClient jdbc;

	private TopicRegistration subscription;

	@BeforeEach
	void subscribe(@Autowired ClusterMessages messages) {
		this.jdbc.sql("UPDATE product SET price = 450, stock = 10, version = 1").update();
		this.subscription = messages.topic(ProductUpdate.TOPIC, ProductUpdate.class)
			.subscribe((update, _) -> this.received.add(update));
	}

	@AfterEach
	void unsubscribe() {
		this.subscription.close();
	}

	@Test
	void eachChangeIsPublishedWithAHigherVersion(@Autowired InventoryController inventory, @Autowired Stock stock) {
		this.mesh.ownAll();
		inventory.changePrice("tea", 500);
		inventory.sell("tea");
		stock.restock();

		assertThat(published()).filteredOn((update) -> update.name().equals("tea"))
			.extracting(ProductUpdate::version, ProductUpdate::price, ProductUpdate::stock)
			.containsExactly(tuple(2L, 500, 10), tuple(3L, 500, 9), tuple(4L, 500, 10));
	}

	@Test
	void browsersNeverGetACachedPrice(@Autowired InventoryController inventory) {
		inventory.product("coffee");
		this.jdbc.sql("UPDATE product SET price = 777, version = version + 1").update();

		inventory.sell("coffee");

		assertThat(published()).extracting(ProductUpdate::price).containsExactly(777);
		assertThat(inventory.products()).extracting(ProductUpdate::price).containsOnly(777);
	}

	@Test
	void rollbackPublishesNothing(@Autowired TransactionTemplate transaction, @Autowired ProductUpdates updates) {
		transaction.executeWithoutResult((status) -> {
			updates.publishAll();
			status.setRollbackOnly();
		});

		assertThat(published()).isEmpty();
	}

	private List<ProductUpdate> published() {
		this.mesh.run(Duration.ofSeconds(1));
		return this.received;
	}

}
