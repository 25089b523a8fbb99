package io.membership.spring.boot.autoconfigure.bus;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipBooleanProperty;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.bus.BusBridge;
import org.springframework.cloud.bus.BusConsumer;
import org.springframework.cloud.bus.BusProperties;
import org.springframework.cloud.bus.ServiceMatcher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.web.bind.annotation.ControllerAdvice;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that runs Spring Cloud Bus over the
 * cluster instead of Spring Cloud Stream. The {@link BusBridge} bean is created even if
 * the application has no membership node, because Spring Cloud Bus cannot start without
 * that bean.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class,
		afterName = "org.springframework.cloud.bus.BusStreamAutoConfiguration",
		beforeName = "org.springframework.cloud.bus.BusAutoConfiguration")
@ConditionalOnClass({ BusBridge.class, JsonMapper.class })
@ConditionalOnBooleanProperty(name = "spring.cloud.bus.enabled", matchIfMissing = true)
@ConditionalOnMembershipBooleanProperty(name = MembershipBusProperties.PREFIX + ".enabled", matchIfMissing = true)
@ConditionalOnMissingBean(BusBridge.class)
@EnableConfigurationProperties({ MembershipBusProperties.class, BusProperties.class })
@Import(ClusterEventTracing.class)
public final class MembershipBusAutoConfiguration {

	@Bean("membership.busBridge")
	MembershipBusBridge membershipBusBridge(ObjectProvider<ClusterBusTransport> transport,
			ObjectProvider<RollingRefreshCoordinator> rollingRefresh, ObjectProvider<BusConsumer> consumer,
			ObjectProvider<JsonMapper> jsonMapper, BusProperties properties) {
		return new MembershipBusBridge(transport, rollingRefresh, consumer, jsonMapper.getIfUnique(JsonMapper::new),
				properties);
	}

	@Bean("membership.busMesh")
	@ConditionalOnBean(Membership.class)
	ClusterBusTransport membershipBusMesh(Membership membership, MembershipBusProperties properties,
			BusProperties busProperties, ClusterEventTracing tracing) {
		return new ClusterBusTransport(membership, properties, busProperties, tracing);
	}

	@Bean("membership.busReceiver")
	@ConditionalOnBean(Membership.class)
	@Lazy(false)
	BusEventReceiver membershipBusReceiver(ClusterBusTransport transport,
			@Qualifier("busJsonConverter") MessageConverter converter, ServiceMatcher matcher,
			AbstractApplicationContext context) {
		return new BusEventReceiver(transport, converter, matcher, context);
	}

	@Bean("membership.busTurns")
	@ConditionalOnBean(Membership.class)
	@ConditionalOnMembershipBooleanProperty(name = MembershipBusProperties.PREFIX + ".in-turn")
	@Lazy(false)
	RollingRefreshCoordinator membershipBusTurns(ClusterBusTransport transport, MembershipBusProperties properties) {
		return new RollingRefreshCoordinator(transport, properties.getTurnTimeout());
	}

	/** Configuration for applications that can expose the bus endpoints over HTTP. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(ControllerAdvice.class)
	static class WebConfiguration {

		@Bean("membership.busRefusalAdvice")
		BusEndpointExceptionHandler membershipBusRefusalAdvice() {
			return new BusEndpointExceptionHandler();
		}

	}

}
