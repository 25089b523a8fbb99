package io.membership.spring.boot.autoconfigure.dashboard;

import io.micrometer.observation.ObservationPredicate;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.observation.ServerRequestObservationContext;
import org.springframework.web.reactive.function.server.RouterFunction;

/**
 * Configures the dashboard in Spring WebFlux applications.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnClass(RouterFunction.class)
@Import(DashboardCommonConfiguration.class)
class ReactiveDashboardConfiguration {

	/**
	 * Registers the routes on the application's port, unless the dashboard is on the
	 * management port.
	 */
	@Configuration(proxyBeanMethods = false)
	@Conditional(OnApplicationPortCondition.class)
	@Import(ReactiveDashboardRoutesConfiguration.class)
	static class OnApplicationPort {

	}

	/**
	 * Excludes the event stream from HTTP observations, because requests that last for
	 * hours would distort the latency metrics.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(ObservationPredicate.class)
	static class Observations {

		@Bean("membership.dashboardObservationPredicate")
		static ObservationPredicate membershipDashboardObservationPredicate(ObjectProvider<DashboardPath> path) {
			return (name, context) -> !(context instanceof ServerRequestObservationContext exchange
					&& path.getObject().events().equals(pathOf(exchange.getCarrier())));
		}

		private static @Nullable String pathOf(@Nullable ServerHttpRequest request) {
			return (request != null) ? request.getPath().pathWithinApplication().value() : null;
		}

	}

}
