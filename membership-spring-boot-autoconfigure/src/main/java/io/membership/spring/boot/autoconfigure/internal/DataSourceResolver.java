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
 * Selects the {@link DataSource} bean for the database that all instances of the
 * application share.
 */
public final class DataSourceResolver {

	private DataSourceResolver() {
	}

	/**
	 * Returns the bean that the property names or, if the property is not set, the bean
	 * that Spring would inject.
	 * @return the data source, or an empty optional if the application has none
	 */
	public static Optional<DataSource> resolve(ListableBeanFactory beans, String property, @Nullable String name) {
		List<String> names = List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class));
		boolean isNamed = StringUtils.hasText(name);
		DataSource unique = isNamed ? null : beans.getBeanProvider(DataSource.class).getIfUnique();
		if (unique != null || names.isEmpty()) {
			return Optional.ofNullable(unique);
		}
		// If there are several beans and none is primary, use the bean named
		// "dataSource", as Spring's injection would
		String bean = StringUtils.hasText(name) ? name : "dataSource";
		if (!beans.containsBean(bean) || !beans.isTypeMatch(bean, DataSource.class)) {
			throw new InvalidMembershipPropertyException(property, name,
					isNamed ? "No DataSource has this name"
							: "This property is not set, and none of the DataSource beans is primary",
					"Set '" + property + "' to one of " + names + ". Choose the database that all instances share.");
		}
		return Optional.of(beans.getBean(bean, DataSource.class));
	}

}
