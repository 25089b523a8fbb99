package io.membership.test;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

import io.membership.Membership;

/**
 * Finds the objects that a node retains in its fields and collections, to detect leaks.
 * The scan does not enter the simulator's own objects.
 */
final class Reachable {

	private final Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());

	private Reachable() {
	}

	static <T> Collection<T> from(Membership node, Class<T> type) {
		Reachable all = new Reachable();
		all.visit(node);
		return all.found.stream().filter(type::isInstance).map(type::cast).toList();
	}

	private void visit(Object object) {
		if (object == null || !this.found.add(object)) {
			return;
		}
		String home = object.getClass().getPackageName();
		if (object instanceof Map<?, ?> map) {
			visit(map.keySet());
			visit(map.values());
		}
		else if (object instanceof Collection<?> collection) {
			collection.forEach(this::visit);
		}
		else if (object instanceof Object[] array) {
			visit(Arrays.asList(array));
		}
		else if (home.startsWith(Membership.class.getPackageName()) && !home.equals(getClass().getPackageName())) {
			for (Field field : object.getClass().getDeclaredFields()) {
				if (!Modifier.isStatic(field.getModifiers())) {
					visit(read(field, object));
				}
			}
		}
	}

	private static Object read(Field field, Object object) {
		try {
			field.setAccessible(true);
			return field.get(object);
		}
		catch (IllegalAccessException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
