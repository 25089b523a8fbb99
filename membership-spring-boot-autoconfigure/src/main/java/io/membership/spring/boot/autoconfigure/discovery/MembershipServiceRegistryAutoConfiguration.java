package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;
import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipBooleanProperty;
import io.membership.support.Identity;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for
 * {@link MembershipServiceRegistry}.
 * <p>
 * Spring Cloud's own beans expect a single registry. The beans declared here are
 * therefore fallbacks: if the application has a second registry, for example during a
 * migration, Spring Cloud uses that registry.
 */
@AutoConfiguration(after = MembershipDiscoveryAutoConfiguration.class,
		beforeName = "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration")
@ConditionalOnClass(ServiceRegistry.class)
@ConditionalOnBean(ServiceIndex.class)
public final class MembershipServiceRegistryAutoConfiguration {

	@Bean("membership.localService")
	LocalServiceDescriber membershipLocalService(MembershipDiscoveryProperties properties, Environment environment) {
		return new LocalServiceDescriber(properties, environment);
	}

	@Bean("membership.registration")
	@Fallback
	@ConditionalOnMissingBean
	MembershipRegistration membershipRegistration(Membership membership, LocalServiceDescriber describer) {
		return new MembershipRegistration(membership, describer);
	}

	@Bean("membership.serviceRegistry")
	@Fallback
	@ConditionalOnMissingBean
	MembershipServiceRegistry membershipServiceRegistry(Membership membership, LocalServiceDescriber describer) {
		return new MembershipServiceRegistry(membership, describer);
	}

	@Bean("membership.autoServiceRegistration")
	@Fallback
	@ConditionalOnMissingBean
	@ConditionalOnBooleanProperty(name = "spring.cloud.service-registry.auto-registration.enabled",
			matchIfMissing = true)
	@ConditionalOnMembershipBooleanProperty(name = MembershipDiscoveryProperties.PREFIX + ".register",
			matchIfMissing = true)
	MembershipAutoServiceRegistration membershipAutoServiceRegistration(MembershipServiceRegistry registry,
			MembershipRegistration registration, ApplicationContext context, MembershipProperties membershipProperties,
			ObjectProvider<RegistrationLifecycle<?>> lifecycles) {
		return new MembershipAutoServiceRegistration(registry, registration, context,
				membershipProperties.getLifecycle().getPhase(),
				lifecycles.orderedStream()
					.filter(MembershipServiceRegistryAutoConfiguration::supportsMembershipRegistration)
					.map(MembershipServiceRegistryAutoConfiguration::asGenericLifecycle)
					.toList());
	}

	/**
	 * Creates the drain. By default, a simulated node does not wait, because its callers
	 * are simulated too.
	 */
	@Bean("membership.shutdownDrain")
	@ConditionalOnMissingBean
	@ConditionalOnBean(MembershipAutoServiceRegistration.class)
	@Lazy(false)
	ShutdownDrain membershipShutdownDrain(MembershipDiscoveryProperties properties, Membership membership,
			MembershipServiceRegistry registry, MembershipRegistration registration, ApplicationContext context,
			ObjectProvider<Platform> platform) {
		Duration delay = properties.getDrainDelay();
		return new ShutdownDrain(
				(delay != null || MembershipDiscoveryAutoConfiguration.isReal(platform)) ? delay : Duration.ZERO,
				membership, registry,
				(closing) -> Identity.isSame(closing, context)
						|| Identity.isSame(closing, registration.describer().servingContext()),
				System::nanoTime, TimeUnit.NANOSECONDS::sleep);
	}

	/**
	 * Returns whether a callback accepts a {@link MembershipRegistration}. The result is
	 * {@code false} if the callback is declared for the registration type of another
	 * registry, such as Eureka.
	 */
	private static boolean supportsMembershipRegistration(RegistrationLifecycle<?> lifecycle) {
		Class<?> type = ResolvableType.forClass(RegistrationLifecycle.class, AopUtils.getTargetClass(lifecycle))
			.getGeneric()
			.resolve(Registration.class);
		return type.isAssignableFrom(MembershipRegistration.class);
	}

	@SuppressWarnings("unchecked") // incompatible callbacks were filtered out
	private static RegistrationLifecycle<Registration> asGenericLifecycle(RegistrationLifecycle<?> lifecycle) {
		return (RegistrationLifecycle<Registration>) lifecycle;
	}

}
