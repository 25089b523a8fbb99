package com.example.orders;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.test.VirtualHost;
import io.membership.test.VirtualNetwork;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class VirtualCrashTests {

	@Test
	void listenerIsNotifiedOfACrash() {
		VirtualNetwork network = new VirtualNetwork(42); // The random seed
		VirtualHost host = network.host("a");
		try (Membership a = Membership.builder().platform(host).start()) {
			Membership b = Membership.builder().platform(network.host("b")).seeds("a:3301").start();
			List<MemberStatus> statuses = new CopyOnWriteArrayList<>();
			a.subscribe((event) -> statuses.add(event.member().status()));

			network.run(Duration.ofSeconds(1));
			b.crash();
			network.run(Duration.ofSeconds(15));

			host.awaitListeners(Duration.ofSeconds(10));
			assertThat(statuses).containsExactly(MemberStatus.ALIVE, MemberStatus.SUSPECT, MemberStatus.DEAD);
		}
	}

}
