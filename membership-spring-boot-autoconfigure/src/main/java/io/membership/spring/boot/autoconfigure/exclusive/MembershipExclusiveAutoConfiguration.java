package io.membership.spring.boot.autoconfigure.exclusive;

import javax.sql.DataSource;

import io.membership.spring.boot.actuate.endpoint.MembershipExclusiveEndpoint;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipSwitch;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.Heir;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@link Exclusive},
 * {@link ExclusiveWork} and {@link Heir}. It also applies without a membership node,
 * because the database alone guarantees mutual exclusion.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class,
		afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
public final class MembershipExclusiveAutoConfiguration {

	@Bean("membership.exclusiveBeanPostProcessor")
	static ExclusiveBeanPostProcessor membershipExclusiveBeanPostProcessor(ConfigurableListableBeanFactory beans,
			Environment environment) {
		ExclusiveBeanPostProcessor processor = new ExclusiveBeanPostProcessor(beans);
		processor.setProxyTargetClass(environment.getProperty("spring.aop.proxy-target-class", Boolean.class, true));
		return processor;
	}

	@Bean("membership.exclusiveInChildrenCheck")
	static ExclusiveInChildren.Check membershipExclusiveInChildrenCheck() {
		return new ExclusiveInChildren.Check();
	}

	/**
	 * Configures the locks if JDBC is on the class path. Each application context has its
	 * own session. These beans look up {@link JdbcExclusiveWork} instead of injecting it,
	 * because an injection makes it connect to the database at startup.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DatabaseDriver.class)
	@EnableConfigurationProperties(MembershipExclusiveProperties.class)
	@Import(MeshTracing.class)
	@ImportRuntimeHints(ExclusiveRuntimeHints.class)
	static class Judge {

		@Bean("membership.transactionGuardInstaller")
		static TransactionGuard.Installer membershipTransactionGuardInstaller() {
			return new TransactionGuard.Installer();
		}

		@Bean(name = "membership.exclusiveWork", destroyMethod = "stop")
		@Fallback
		JdbcExclusiveWork membershipExclusiveWork(ConfigurableListableBeanFactory beans,
				MembershipExclusiveProperties properties, Environment environment, MeshTracing tracing) {
			properties.check();
			return new JdbcExclusiveWork(beans, properties::toSettings,
					environment.getProperty("spring.application.name", "application"), tracing,
					beans.getBeanProvider(MonotonicClock.class).getIfAvailable(() -> MonotonicClock.SYSTEM));
		}

		@Bean("membership.exclusiveScheduler")
		ApplicationScheduler membershipExclusiveScheduler(BeanFactory beans) {
			return beans.getBean(JdbcExclusiveWork.class).scheduler();
		}

		@Bean("membership.exclusiveShutdownListener")
		ShutdownListener membershipExclusiveShutdownListener(ApplicationContext context) {
			return new ShutdownListener(context);
		}

		@Bean("membership.sessionSpan")
		SessionSpan membershipSessionSpan(BeanFactory beans) {
			return new SessionSpan(() -> beans.getBean(JdbcExclusiveWork.class));
		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(name = "org.springframework.batch.core.launch.JobOperator")
		@ConditionalOnMembershipSwitch(name = "membership.exclusive.inherit-batch-jobs")
		static class BatchJobs {

			@Bean("membership.batchHeir")
			static BatchHeir membershipBatchHeir(ListableBeanFactory beans) {
				return new BatchHeir(beans);
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(name = ModulithHeir.REPOSITORY)
		@ConditionalOnMembershipSwitch(name = "membership.exclusive.inherit-event-publications")
		static class EventPublications {

			@Bean("membership.modulithHeir")
			static ModulithHeir membershipModulithHeir(ListableBeanFactory beans) {
				return new ModulithHeir(beans);
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(MeterBinder.class)
		static class WithMeters {

			@Bean("membership.exclusiveMetrics")
			ExclusiveMetrics membershipExclusiveMetrics(BeanFactory beans) {
				return new ExclusiveMetrics(beans.getBean(JdbcExclusiveWork.class));
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
		@ConditionalOnBean(DataSource.class)
		@ConditionalOnEnabledHealthIndicator("membership")
		static class WithHealth {

			@Bean
			@ConditionalOnMissingBean(name = "membershipExclusiveHealthIndicator")
			ExclusiveHealthIndicator membershipExclusiveHealthIndicator(BeanFactory beans) {
				return new ExclusiveHealthIndicator(beans.getBean(JdbcExclusiveWork.class));
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
		@ConditionalOnBean(DataSource.class)
		@ConditionalOnAvailableEndpoint(MembershipExclusiveEndpoint.class)
		static class WithEndpoint {

			@Bean("membership.exclusiveEndpoint")
			@ConditionalOnMissingBean
			MembershipExclusiveEndpoint membershipExclusiveEndpoint(BeanFactory beans) {
				return new MembershipExclusiveEndpoint(beans.getBean(ExclusiveWork.class));
			}

		}

	}

}
