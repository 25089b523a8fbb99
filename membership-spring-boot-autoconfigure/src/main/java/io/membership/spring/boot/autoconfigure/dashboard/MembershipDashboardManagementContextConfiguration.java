package io.membership.spring.boot.autoconfigure.dashboard;

import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipSwitch;

import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.reactive.DispatcherHandler;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.function.support.HandlerFunctionAdapter;
import org.springframework.web.servlet.function.support.RouterFunctionMapping;

/**
 * {@link ManagementContextConfiguration @ManagementContextConfiguration} for the live
 * page, if it is to be where the actuator is and that has a port of its own.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
@ConditionalOnMembershipSwitch(name = OnApplicationPortCondition.PROPERTY)
@ConditionalOnBean(DashboardFeed.class)
public final class MembershipDashboardManagementContextConfiguration {

	/**
	 * On Spring MVC, which has no routes there of its own.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnClass(DispatcherServlet.class)
	@Import(ServletDashboardRoutesConfiguration.class)
	static class Servlet {

		@Bean("membership.dashboardMapping")
		RouterFunctionMapping membershipDashboardMapping() {
			return new RouterFunctionMapping();
		}

		@Bean("membership.dashboardAdapter")
		HandlerFunctionAdapter membershipDashboardAdapter() {
			return new HandlerFunctionAdapter();
		}

	}

	/**
	 * On Spring WebFlux.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	@ConditionalOnClass(DispatcherHandler.class)
	@Import(ReactiveDashboardRoutesConfiguration.class)
	static class Reactive {

	}

}
