package io.membership.spring.boot.autoconfigure.cache;

import java.lang.reflect.Field;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ReflectionUtils;

/**
 * Encodes cache keys for the network and decodes them. Each key is encoded as a letter
 * for its type, followed by its text. The type is needed because a decoded key must equal
 * the original: for example, the Integer 1 does not equal the Long 1. Keys of unsupported
 * types cannot be encoded.
 */
final class CacheKeyCodec {

	/**
	 * The private field in which {@link SimpleKey} stores the method arguments. It is
	 * read by reflection, because {@code SimpleKey} has no getter for it.
	 */
	static final @Nullable Field SIMPLE_KEY_PARAMS = findParamsField(SimpleKey::new);

	private static final Map<Class<?>, Character> TYPE_LETTERS = Map.of(String.class, 's', Integer.class, 'i',
			Long.class, 'l', Boolean.class, 'b', UUID.class, 'u', LocalDate.class, 'd');

	private static final Map<Character, Function<String, Object>> PARSERS = Map.of('s', (text) -> text, 'i',
			Integer::valueOf, 'l', Long::valueOf, 'b', Boolean::valueOf, 'u', UUID::fromString, 'd', LocalDate::parse);

	private CacheKeyCodec() {
	}

	/** Finds the field, and verifies that an equal key can be created from its value. */
	static @Nullable Field findParamsField(Function<Object[], Object> keyFactory) {
		Object sample = keyFactory.apply(new Object[] { "first", 2 });
		Field field = ReflectionUtils.findField(sample.getClass(), null, Object[].class);
		if (field == null || !field.trySetAccessible()
				|| !(ReflectionUtils.getField(field, sample) instanceof Object[] params
						&& sample.equals(keyFactory.apply(params)))) {
			LoggerFactory.getLogger(CacheKeyCodec.class)
				.warn("The composite cache keys (SimpleKey) of this Spring version cannot be read, so evicting one clears the "
						+ "whole cache on the other instances. Upgrade the membership library.");
			return null;
		}
		return field;
	}

	/** Encodes a key, or returns {@code null} if its type is not supported. */
	static @Nullable Object encode(Object key) {
		if (key.getClass() == SimpleKey.class && SIMPLE_KEY_PARAMS != null) {
			return encodeAll((Object[]) ReflectionUtils.getField(SIMPLE_KEY_PARAMS, key));
		}
		Character letter = TYPE_LETTERS.get(key.getClass());
		return (letter != null) ? letter + key.toString() : null;
	}

	private static @Nullable List<Object> encodeAll(@Nullable Object @Nullable [] params) {
		List<Object> values = new ArrayList<>();
		if (params != null) {
			for (Object element : params) {
				Object value = (element != null) ? encode(element) : null;
				if (value == null) {
					return null;
				}
				values.add(value);
			}
		}
		return values;
	}

	/**
	 * Decodes a key.
	 * @throws RuntimeException if the value is malformed or has an unknown type letter
	 */
	static Object decode(@Nullable Object value) {
		if (value instanceof List<?> encodedParams) {
			return new SimpleKey(encodedParams.stream().map(CacheKeyCodec::decode).toArray());
		}
		String text = String.valueOf(value);
		Function<String, Object> parser = PARSERS.get(text.charAt(0));
		if (parser == null) {
			throw new IllegalArgumentException(
					"Cannot decode the key of a cache eviction from another instance. This version of the "
							+ "membership library does not support the key's type. Key: " + text);
		}
		return parser.apply(text.substring(1));
	}

}
