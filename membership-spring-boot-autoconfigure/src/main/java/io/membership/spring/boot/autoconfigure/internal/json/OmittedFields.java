package io.membership.spring.boot.autoconfigure.internal.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Finds the fields that Jackson omits, although the developer probably expects them to be
 * sent. These are the non-public, non-transient instance fields that have neither a
 * getter nor a Jackson annotation.
 */
public final class OmittedFields {

	private OmittedFields() {
	}

	/** Returns the accessible fields of that kind that are not {@code null}. */
	public static List<Field> of(Object value) {
		List<Field> fields = new ArrayList<>();
		ReflectionUtils.doWithFields(value.getClass(), fields::add, (field) -> isOmitted(field)
				&& field.trySetAccessible() && ReflectionUtils.getField(field, value) != null);
		return fields;
	}

	private static boolean isOmitted(Field field) {
		String property = StringUtils.capitalize(field.getName());
		return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT | Modifier.PUBLIC)) == 0
				&& !field.isSynthetic()
				&& Stream.of(field.getAnnotations())
					.noneMatch((annotation) -> annotation.annotationType().getName().contains(".jackson."))
				&& Stream.of("get", "is")
					.noneMatch((prefix) -> ClassUtils.hasMethod(field.getDeclaringClass(), prefix + property));
	}

}
