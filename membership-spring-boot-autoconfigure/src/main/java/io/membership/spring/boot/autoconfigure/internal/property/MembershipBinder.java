package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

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

	/**
	 * Reads a group of properties as they are now. An entry that is read differently each
	 * time is random, and stays as it was drawn at the start.
	 * @param entries returns the map of the group
	 * @param before what that map was so far
	 */
	public static <T> T bindAgain(Environment environment, String prefix, Class<T> type,
			Function<T, Map<String, String>> entries, Map<String, String> before) {
		Supplier<T> reader = () -> bind(Binder.get(environment), prefix, Bindable.of(type))
			.orElseGet(() -> BeanUtils.instantiateClass(type));
		T now = reader.get();
		Map<String, String> again = entries.apply(reader.get());
		entries.apply(now)
			.replaceAll((key, value) -> value.equals(again.get(key)) ? value : before.getOrDefault(key, value));
		return now;
	}

}
