package io.membership.spring.boot.autoconfigure.internal.json;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;

import org.springframework.util.ReflectionUtils;

/**
 * Refuses a message that would lose all of its values, because its class has no getters.
 * The check needs the value: a declared type may have a subclass with getters, and a
 * request has no declared type. A collection is judged by its first element. Thread-safe.
 */
final class EmptyMessageCheck {

	private final JsonMapper mapper;

	private final Map<Class<?>, Boolean> lacksProperties = new ConcurrentHashMap<>();

	EmptyMessageCheck(JsonMapper mapper) {
		this.mapper = mapper;
	}

	/**
	 * Checks a value that has been written.
	 * @throws IllegalStateException if its JSON is empty, and a receiver would miss a
	 * field
	 */
	void check(@Nullable Object value, byte[] json) {
		if (value != null && startsWith(json, "{}")) {
			checkEmpty(value);
		}
		else if (value instanceof Collection<?> elements && startsWith(json, "[{}")) {
			elements.stream().limit(1).filter(Objects::nonNull).forEach(this::checkEmpty);
		}
	}

	/** Skips whitespace, because the application's mapper may indent its output. */
	private static boolean startsWith(byte[] json, String prefix) {
		int matched = 0;
		for (int i = 0; i < json.length && matched < prefix.length(); i++) {
			if (!Character.isWhitespace(json[i]) && json[i] != prefix.charAt(matched++)) {
				return false;
			}
		}
		return matched == prefix.length();
	}

	private void checkEmpty(Object value) {
		Class<?> type = value.getClass();
		if (!this.lacksProperties.computeIfAbsent(type,
				(_) -> this.mapper.convertValue(new LacksProperties(type), Boolean.class))) {
			return;
		}
		List<Field> omitted = OmittedFields.of(value);
		Object received = omitted.isEmpty() ? null : readEmpty(type);
		for (Field field : omitted) {
			// A constant, or a field of a singleton, has its value without being sent
			if (received == null || !Objects.deepEquals(ReflectionUtils.getField(field, value),
					ReflectionUtils.getField(field, received))) {
				throw new IllegalStateException("Jackson serializes the message " + type.getName()
						+ " as an empty JSON object. The receiver would not get its field '" + field.getName()
						+ "'. Make the class a record, or add public getters.");
			}
		}
	}

	private @Nullable Object readEmpty(Class<?> type) {
		try {
			return this.mapper.readerFor(type).withoutRootName().readValue("{}");
		}
		catch (RuntimeException _) {
			return null;
		}
	}

	/**
	 * Writes whether Jackson maps a class by its properties, and has found none. An empty
	 * map or a class with its own serializer is empty on purpose. Jackson reveals a
	 * serializer only while it writes a value.
	 */
	private record LacksProperties(Class<?> type) implements JacksonSerializable {

		@Override
		public void serialize(JsonGenerator out, SerializationContext context) {
			ValueSerializer<?> serializer = context.findValueSerializer(this.type);
			out.writeBoolean(serializer instanceof UnknownSerializer
					|| (serializer instanceof BeanSerializerBase && !serializer.properties().hasNext()));
		}

		@Override
		public void serializeWithType(JsonGenerator out, SerializationContext context, TypeSerializer types) {
			serialize(out, context);
		}

	}

}
