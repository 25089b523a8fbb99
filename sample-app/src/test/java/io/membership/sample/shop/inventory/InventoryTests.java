package io.membership.sample.shop.inventory;

import java.time.Duration;

import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests two instances of the inventory service in an in-memory cluster. The schedule is
 * off, so that only the test runs the job.
 */
@SpringBootTest(properties = { "demo.members=0", "shop.restock-cron=-", "spring.datasource.url=jdbc:h2:mem:inventory" })
@ActiveProfiles("inventory")
@AutoConfigureTestMembership
class InventoryTests {

	@Test
	void otherInstanceReloadsAChangedPrice(@Autowired TestMesh mesh, @Autowired Prices prices) {
		Prices other = mesh.addInstance("b:3301").bean(Prices.class);
		assertThat(other.find("tea")).isEqualTo(450);

		prices.change("tea", 500);
		assertThat(other.find("tea")).as("before the eviction arrives").isEqualTo(450);

		mesh.run(Duration.ofSeconds(1));
		assertThat(other.find("tea")).isEqualTo(500);
	}

	@Test
	void restockingFailsOverAfterACrash(@Autowired TestMesh mesh, @Autowired Stock stock) {
		mesh.ownNothing();
		mesh.addInstance("b:3301").bean(Stock.class).restock();
		mesh.ownAll();
		assertThat(stock.count("tea")).isEqualTo(11);
		stock.restock();
		assertThat(stock.count("tea")).as("while the other instance keeps the lock").isEqualTo(11);

		mesh.kill("b:3301");

		stock.restock();
		assertThat(stock.count("tea")).isEqualTo(12);
	}

}
