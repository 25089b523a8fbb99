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
import org.springframework.test.web.servlet.assertj.MockMvcTester;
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

	private static String customerOf(TestInstance owner, String prefix) {
		return IntStream.range(0, 100)
			.mapToObj((number) -> prefix + number)
			.filter(owner.bean(Membership.class).ownership("carts")::isMine)
			.findFirst()
			.orElseThrow();
	}

}
