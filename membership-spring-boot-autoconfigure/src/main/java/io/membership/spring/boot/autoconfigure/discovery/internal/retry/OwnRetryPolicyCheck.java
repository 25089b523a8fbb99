package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import java.util.List;

import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Fails the startup if the application has its own bean for a retry policy, because
 * Spring Cloud uses only one. The check runs before any bean is created. Spring would
 * otherwise report an ambiguous dependency, or prefer a primary bean without notice.
 */
final class OwnRetryPolicyCheck implements BeanFactoryPostProcessor {

	private final Class<?> type;

	private final Class<?> libraryType;

	OwnRetryPolicyCheck(Class<?> type, Class<?> libraryType) {
		this.type = type;
		this.libraryType = libraryType;
	}

	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
		List<String> libraryBeans = List.of(beans.getBeanNamesForType(this.libraryType, true, false));
		for (String name : beans.getBeanNamesForType(this.type, true, false)) {
			if (!libraryBeans.contains(name)) {
				throw new InvalidMembershipPropertyException(SafeRetriesConfiguration.PROPERTY, true,
						"The bean '" + name + "' of the type " + this.type.getCanonicalName()
								+ " is a retry policy too, and Spring Cloud can use only one",
						"Remove the bean '" + name + "', which the property replaces. To keep your own policy, remove '"
								+ SafeRetriesConfiguration.PROPERTY + "' instead.");
			}
		}
	}

}
