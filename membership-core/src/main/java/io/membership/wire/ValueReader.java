package io.membership.wire;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import org.msgpack.core.ExtensionTypeHeader;
import org.msgpack.core.MessageFormat;

import io.membership.Binary;

/**
 * Decodes MessagePack into immutable Java values. One mode returns the types that
 * applications see. The lossless mode returns values that {@link ValueWriter} encodes
 * back to the same value and type.
 */
final class ValueReader {

	/**
	 * The maximum number of non-string map keys with the same hash code. Such keys are
	 * not comparable, so each insertion compares all colliding keys.
	 */
	private static final int MOST_ALIKE = 64;

	private final Input in;

	private final boolean faithful;

	private ValueReader(Input in, boolean faithful) {
		this.in = in;
		this.faithful = faithful;
	}

	/**
	 * Returns a reader for the value types that {@link io.membership.Member} documents.
	 */
	static ValueReader forApplications(Input in) {
		return new ValueReader(in, false);
	}

	/** Returns a lossless reader, for values that will be sent again. */
	static ValueReader faithful(Input in) {
		return new ValueReader(in, true);
	}

	@Nullable Object value() {
		return switch (this.in.nextType()) {
			case NIL -> {
				this.in.skip();
				yield null;
			}
			case BOOLEAN -> this.in.bool();
			case INTEGER -> this.in.integer();
			case FLOAT -> number();
			case STRING -> string();
			case BINARY -> Binary.of(this.in.string());
			case ARRAY -> list();
			case MAP -> map();
			case EXTENSION -> extension();
		};
	}

	/**
	 * Reads a map key. A str and a bin are treated alike, because Lua does not
	 * distinguish them.
	 */
	@Nullable Object key() {
		if (!this.in.nextIsString()) {
			return value();
		}
		int start = this.in.position();
		byte[] bytes = this.in.string();
		String text = Utf8.decode(bytes);
		return (text != null) ? text : undecodable(bytes, start);
	}

	private Number number() {
		if (this.faithful && this.in.next() == MessageFormat.FLOAT32) {
			return this.in.float32();
		}
		return this.in.float64();
	}

	private Object string() {
		return Objects.requireNonNull(key());
	}

	private Object undecodable(byte[] bytes, int start) {
		return this.faithful ? new Verbatim(this.in.since(start)) : Binary.of(bytes);
	}

	private List<@Nullable Object> list() {
		int elements = this.in.arrayHeader();
		List<@Nullable Object> list = new ArrayList<>(elements);
		for (int i = 0; i < elements; i++) {
			list.add(value());
		}
		return Collections.unmodifiableList(list);
	}

	private Map<@Nullable Object, @Nullable Object> map() {
		int entries = this.in.mapHeader();
		Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
		Map<Integer, Integer> alike = (entries > MOST_ALIKE) ? new HashMap<>() : null;
		for (int i = 0; i < entries; i++) {
			Object key = value();
			Object value = value();
			if (alike == null || key instanceof String
					|| alike.merge(Objects.hashCode(key), 1, Integer::sum) <= MOST_ALIKE) {
				map.put(key, value);
			}
		}
		return Collections.unmodifiableMap(map);
	}

	private Object extension() {
		int start = this.in.position();
		ExtensionTypeHeader header = this.in.extensionHeader();
		int content = this.in.take(header.getLength());
		if (this.faithful) {
			return new Verbatim(this.in.since(start));
		}
		byte[] body = this.in.since(content);
		Object known = switch (header.getType()) {
			case MessagePackTypes.UUID ->
				(body.length == MessagePackTypes.UUID_LENGTH) ? MessagePackTypes.decodeUuid(body) : null;
			case MessagePackTypes.DECIMAL -> Decimals.decode(body);
			default -> null;
		};
		return (known != null) ? known : Binary.ofExtension(header.getType(), body);
	}

}
