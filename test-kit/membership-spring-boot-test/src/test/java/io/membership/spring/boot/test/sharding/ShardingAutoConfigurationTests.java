package io.membership.spring.boot.test.sharding;

import java.time.Duration;

import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.MembershipOptionsCustomizer;
import io.membership.spring.boot.autoconfigure.messages.MembershipMessagesAutoConfiguration;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.ownership.MembershipOwnershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.sharding.MembershipShardingAutoConfiguration;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.membership.test.VirtualNetwork;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests how sharding works with the other beans of an application. */
class ShardingAutoConfigurationTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(MembershipAutoConfiguration.class, MembershipMessagesAutoConfiguration.class,
						MembershipOwnershipAutoConfiguration.class, MembershipShardingAutoConfiguration.class))
		.withBean(Platform.class, () -> new VirtualNetwork(7).host("10.0.0.1"))
		.withPropertyValues("membership.advertise.host=10.0.0.1");

	@Test
	void beanThatTheNodeNeedsMayPublishAnEventWhileItIsCreated() {
		this.runner.withUserConfiguration(PublishingCustomizer.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void requestAndReplyWithoutGettersAreRefused() {
		this.runner.withBean(JsonMapper.class, JsonMapper::new)
			.withPropertyValues("membership.messages.allow-unprotected=true")
			.run((context) -> {
				ShardedJob<String> job = context.getBean(ClusterShards.class)
					.writeThrough("prices", (key) -> key, (_, _) -> {
					});
				ShardedOperation<Price, Void> change = job.handle("change", Price.class, Void.class, (_, _) -> null);
				ShardedOperation<Void, Price> read = job.handle("read", Void.class, Price.class,
						(_, _) -> new Price(450));
				Duration timeout = Duration.ofSeconds(10);
				assertThatException().isThrownBy(() -> change.send("tea", new Price(450), timeout).get())
					.withMessageContainingAll("'cents'", "getters");
				assertThatException().isThrownBy(() -> read.send("tea", null, timeout).get())
					.withMessageContainingAll("'cents'", "getters");
			});
	}

	static class Price {

		final int cents;

		Price(int cents) {
			this.cents = cents;
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class PublishingCustomizer {

		@Bean
		MembershipOptionsCustomizer customizer(ApplicationEventPublisher events) {
			events.publishEvent("The settings are loaded");
			return (_) -> {
			};
		}

	}

}
