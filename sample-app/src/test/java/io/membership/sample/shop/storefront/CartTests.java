package io.membership.sample.shop.storefront;

import java.util.Map;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestInstance;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.context.WebApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the carts of two storefront instances in an in-memory cluster. */
@SpringBootTest(properties = { "demo.members=0", "spring.datasource.url=jdbc:h2:mem:carts" })
@AutoConfigureTestMembership
class CartTests {

	@Autowired
	private TestMesh mesh;

	@Autowired
	private Carts carts;

	@Test
	void cartKeepsItsItemsWhenItsOwnerLeaves() {
		TestInstance other = this.mesh.addInstance("b:3301");
		String customer = customerOf(other, "leave");
		this.carts.add(customer, "tea");
		assertThat(other.bean(Carts.class).add(customer, "tea")).isEqualTo(new Cart(Map.of("tea", 2), "b:3301"));

		other.leave();
		assertThat(this.carts.find(customer).items()).isEqualTo(Map.of("tea", 2));
	}

	@Test
	void cartKeepsItsItemsWhenItsOwnerCrashes() {
		TestInstance other = this.mesh.addInstance("b:3301");
		String customer = customerOf(other, "crash");
		this.carts.add(customer, "tea");

		other.kill();
		assertThat(this.carts.find(customer).items()).isEqualTo(Map.of("tea", 1));
	}

	@Test
	void acceptsOnlyNamesThatFitIntoTheTable(@Autowired WebApplicationContext context) {
		MockMvcTester mvc = MockMvcTester.from(context);
		String longest = "x".repeat(40);
		assertThat(mvc.post().uri("/carts/{customer}/{product}", longest, longest)).hasStatusOk();
		assertThat(mvc.post().uri("/carts/{customer}/tea", longest + "x")).hasStatus(HttpStatus.NOT_FOUND);
		assertThat(mvc.post().uri("/carts/alice/{product}", longest + "x")).hasStatus(HttpStatus.NOT_FOUND);
	}

	@Test
	void failureIsAPlainSentence(@Autowired WebApplicationContext context, @Autowired JdbcClient jdbc) {
		MockMvcTester mvc = MockMvcTester.from(context);
		this.carts.find("loaded");
		jdbc.sql("ALTER TABLE cart_item RENAME TO hidden").update();
		try {
			assertUnavailable(mvc.post().uri("/carts/loaded/tea").exchange(),
					"We could not confirm that the item was added. Check your cart before you try again.");
			String notRun = "Your cart is not available right now. Try again in a moment.";
			assertUnavailable(mvc.post().uri("/carts/unloaded/tea").exchange(), notRun);
			assertUnavailable(mvc.get().uri("/carts/unloaded").exchange(), notRun);
		}
		finally {
			jdbc.sql("ALTER TABLE hidden RENAME TO cart_item").update();
		}
	}

	private static void assertUnavailable(MvcTestResult result, String detail) {
		assertThat(result).hasStatus(HttpStatus.SERVICE_UNAVAILABLE)
			.bodyText()
			.contains("\"detail\":\"" + detail + "\"");
	}

	private static String customerOf(TestInstance owner, String prefix) {
		return IntStream.range(0, 100)
			.mapToObj((number) -> prefix + number)
			.filter(owner.bean(Membership.class).ownership("carts")::isMine)
			.findFirst()
			.orElseThrow();
	}

}
