package com.example.orders;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.Membership;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class TwoInstancesTests {

	@Test
	void instancesFindEachOther() {
		try (ConfigurableApplicationContext first = start("")) {
			String seed = first.getBean(Membership.class).myself().uri().toString();
			try (ConfigurableApplicationContext second = start(seed)) {
				Membership membership = second.getBean(Membership.class);

				await().untilAsserted(
						() -> assertThat(membership.member(seed).map(Member::status)).contains(MemberStatus.ALIVE));
			}
		}
	}

	private static ConfigurableApplicationContext start(String seeds) {
		return SpringApplication.run(OrdersApplication.class, "--server.port=0", "--membership.port=0",
				"--membership.address=127.0.0.1", "--membership.seeds=" + seeds);
	}

}
