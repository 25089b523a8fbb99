package io.membership.spring.boot.autoconfigure.internal.json;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.BeanFactory;

/**
 * Maps messages with the application's {@link JsonMapper}, as cluster events are mapped.
 */
final class JacksonMessageCodec implements MessageCodec {

	private final JsonMapper mapper;

	private final SentValueReader reader;

	private final EmptyMessageCheck emptyCheck;

	private final Map<Type, ObjectWriter> writers = new ConcurrentHashMap<>();

	private final Map<ReaderKey, ObjectReader> readers = new ConcurrentHashMap<>();

	private JacksonMessageCodec(JsonMapper mapper) {
		this.mapper = JacksonKotlinModuleCheck.guard(mapper);
		this.reader = new SentValueReader(this.mapper);
		this.emptyCheck = new EmptyMessageCheck(this.mapper);
	}

	/** Returns a codec, or {@code null} if there is no unique mapper. */
	static @Nullable MessageCodec create(BeanFactory beans) {
		JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfUnique();
		return (mapper != null) ? new JacksonMessageCodec(mapper) : null;
	}

	@Override
	public void check(Type type) {
		JacksonKotlinModuleCheck.check(this.mapper, this.mapper.constructType(type).getRawClass());
	}

	@Override
	public byte[] write(@Nullable Object value, Type declaredType) {
		ObjectWriter writer = this.writers.computeIfAbsent(declaredType, this::createWriter);
		byte[] json = JacksonKotlinModuleCheck.convert(() -> writer.writeValueAsBytes(value));
		this.emptyCheck.check(value, json);
		return json;
	}

	private ObjectWriter createWriter(Type declaredType) {
		JavaType type = this.mapper.constructType(declaredType);
		ObjectWriter writer = this.mapper.writer().without(SerializationFeature.WRAP_ROOT_VALUE);
		// Without the declared type, Jackson omits the type ids of generic contents
		return (type.isContainerType() || type.hasGenericTypes()) ? writer.forType(type) : writer;
	}

	@Override
	public @Nullable Object read(byte[] envelope, Type type) {
		int offset = Envelope.jsonOffset(envelope);
		if (Void.class.equals(type)) {
			return null;
		}
		return this.reader
			.<Object>read((json) -> this.readers.computeIfAbsent(new ReaderKey(json, type), ReaderKey::createReader)
				.readValue(envelope, offset, envelope.length - offset));
	}

	private record ReaderKey(JsonMapper mapper, Type type) {

		ObjectReader createReader() {
			return this.mapper.readerFor(this.mapper.constructType(this.type))
				.without(DeserializationFeature.UNWRAP_ROOT_VALUE);
		}

	}

}
