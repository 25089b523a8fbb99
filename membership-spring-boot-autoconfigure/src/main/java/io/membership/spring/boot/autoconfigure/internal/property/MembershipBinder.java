package io.membership.spring.boot.autoconfigure.internal.property;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The one way in which properties below {@code membership} are read: as they are meant,
 * or not at all. As a bean it applies to the beans with these properties. Its static
 * methods give the same values to code that runs before there are beans.
 */
public final class MembershipBinder implements ConfigurationPropertiesBindHandlerAdvisor {

	MembershipBinder(ConfigurableEnvironment environment) {
		PropertyNames.ofMetadata().check(environment);
	}

	@Override
	public BindHandler apply(BindHandler parent) {
		return new PropertySpellingHandler(parent);
	}

	/**
	 * Reads a property, or a group of them.
	 * @param <T> the type of the value
	 * @param binder knows the properties of the application
	 * @param name the name, such as {@code membership.cache.evict}
	 * @param target the type of the value
	 * @return the value, if there is one
	 * @throws BindException if it cannot be read
	 */
	public static <T> BindResult<T> bind(Binder binder, String name, Bindable<T> target) {
		return binder.bind(name, target, PropertySpellingHandler.quiet(BindHandler.DEFAULT));
	}

	/**
	 * Reads a switch.
	 * @param binder knows the properties of the application
	 * @param name the name, such as {@code membership.enabled}
	 * @param byDefault what it is if it is not set, or empty
	 * @return whether it is on
	 * @throws BindException if it is neither on nor off
	 */
	public static boolean isOn(Binder binder, String name, boolean byDefault) {
		return bind(binder, name, Bindable.of(Boolean.class)).orElseGet(() -> byDefault);
	}

}
