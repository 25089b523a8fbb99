package io.membership.spring.boot.autoconfigure.internal.json;

import java.lang.reflect.Type;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Converts values to and from JSON. It keeps Jackson, which is optional, out of its
 * callers.
 */
public interface MessageCodec {

	/**
	 * Creates a codec with the application's mapper.
	 * @throws IllegalStateException if the application has no unique mapper
	 */
	static MessageCodec create(BeanFactory beans) {
		MessageCodec codec = ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper",
				MessageCodec.class.getClassLoader()) ? JacksonMessageCodec.create(beans) : null;
		if (codec == null) {
			throw new IllegalStateException(
					"Typed messages require Jackson and exactly one JsonMapper bean. If Jackson is missing, "
							+ "add org.springframework.boot:spring-boot-starter-jackson. If there are several "
							+ "JsonMapper beans, make one of them primary.");
		}
		return codec;
	}

	/**
	 * Checks in advance that a type can be mapped without losing values.
	 * @throws IllegalStateException if it cannot
	 */
	void check(Type type);

	/**
	 * Returns the JSON of a value that was declared with the given type.
	 * @throws IllegalStateException if the value's class lacks the getters for its fields
	 */
	byte[] write(@Nullable Object value, Type declaredType);

	/** Reads the value in an {@link Envelope}. For {@link Void}, the value is ignored. */
	@Nullable Object read(byte[] envelope, Type type);

}
