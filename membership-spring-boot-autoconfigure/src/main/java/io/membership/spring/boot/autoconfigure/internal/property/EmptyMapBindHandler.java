package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * Treats an empty value of a map as not set. Spring Boot 4.0 refuses such a value, and
 * later versions accept it.
 */
public final class EmptyMapBindHandler implements BindHandler {

	@Override
	public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Exception error) throws Exception {
		if (isRefusedEmptyMap(name, target, context, error)) {
			return null;
		}
		throw error;
	}

	static boolean isRefusedEmptyMap(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Exception error) {
		return error instanceof ConverterNotFoundException && target.getType().toClass() == Map.class
				&& "".equals(context.getBinder().bind(name, Bindable.of(String.class)).orElse(null));
	}

}
