package io.membership.spring.boot.autoconfigure.internal;

import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.StringUtils;

/**
 * Finds the database that all instances of the application use.
 */
public final class DataSourceChoice {

	private DataSourceChoice() {
	}

	/**
	 * Returns the bean that a property names, or else the one that Spring would inject.
	 * @return nothing if the application has none at all
	 */
	public static Optional<DataSource> of(ListableBeanFactory beans, String property, @Nullable String name) {
		List<String> names = List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class));
		boolean isNamed = StringUtils.hasText(name);
		DataSource unique = isNamed ? null : beans.getBeanProvider(DataSource.class).getIfUnique();
		if (unique != null || names.isEmpty()) {
			return Optional.ofNullable(unique);
		}
		// Without a primary one, Spring injects that with the usual name
		String bean = StringUtils.hasText(name) ? name : "dataSource";
		if (!beans.containsBean(bean) || !beans.isTypeMatch(bean, DataSource.class)) {
			throw new InvalidMembershipPropertyException(property, name,
					isNamed ? "No DataSource has this name" : "It is not set, and no DataSource is the primary one",
					"Set '" + property + "' to the one of " + names + " whose database all instances use.");
		}
		return Optional.of(beans.getBean(bean, DataSource.class));
	}

}
