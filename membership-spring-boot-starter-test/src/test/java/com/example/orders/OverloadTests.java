package com.example.orders;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.test.Agreement;
import io.membership.test.VirtualHost;
import io.membership.test.VirtualNetwork;
import io.membership.test.VirtualProcessor;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class OverloadTests {

	@Test
	void starvedMemberRejoinsWhenItGetsCpuTimeAgain() {
		VirtualNetwork network = new VirtualNetwork(42);
		VirtualProcessor processor = network.processor(1); // One whole CPU
		VirtualHost host = network.host("b");
		host.runOn(processor);
		host.sendThrough(network.uplink(10_000, Duration.ofSeconds(1))); // 10 kB/s
		try (Membership a = Membership.builder().platform(network.host("a")).start();
				Membership b = Membership.builder().platform(host).seeds("a:3301").start()) {
			assertThat(network.runUntil(Agreement.of(a, b), Duration.ofSeconds(10))).isTrue();

			processor.setSpeed(0.000_001); // Receiving one packet now takes 35 s
			network.run(Duration.ofSeconds(30));
			assertThat(a.member("b:3301").orElseThrow().status()).isEqualTo(MemberStatus.DEAD);

			processor.setSpeed(1);
			assertThat(network.runUntil(Agreement.of(a, b), Duration.ofSeconds(30))).isTrue();
		}
	}

}
