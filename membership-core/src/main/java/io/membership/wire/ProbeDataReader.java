package io.membership.wire;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

import io.membership.Binary;
import io.membership.MemberUri;
import io.membership.packet.ProbeData;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the data element of a PING or an ACK, which is a map. A member that answers or
 * forwards a probe must echo this map unchanged. The reader therefore discards nothing. A
 * known key with a valid value becomes a typed field of {@link ProbeData}, and every
 * other entry is kept in {@link ProbeData#extra()}.
 */
final class ProbeDataReader {

	static final String SOURCE = "src";

	static final String TARGET = "dst";

	static final String SENT_AT = "ts";

	/** The maximum number of entries, far more than any peer sends. */
	private static final int MAX_ENTRIES = 32;

	/**
	 * The maximum encoded size of an array or a map that this class decodes. A larger one
	 * stays encoded, because decoded objects take many times more memory.
	 */
	private static final int MAX_DECODED_COLLECTION_BYTES = 32;

	private final Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();

	private final MessagePackInput in;

	private final MessagePackValueReader values;

	private ProbeDataReader(MessagePackInput in, int size) {
		this.in = in;
		this.values = MessagePackValueReader.lossless(in);
		for (int i = 0; i < size; i++) {
			Object key = key();
			this.entries.put(key, value(key));
		}
	}

	private @Nullable Object key() {
		return isCollection() ? encoded() : this.values.key();
	}

	/**
	 * Reads the value of an entry. An array or a map normally stays encoded, because this
	 * node only echoes it.
	 * <p>
	 * Two entries are decoded if they are small enough. One announces the capabilities of
	 * the probe's sender, and the other announces those of the probe's target.
	 */
	private @Nullable Object value(@Nullable Object key) {
		if (!isCollection()) {
			return this.values.value();
		}
		int start = this.in.position();
		RawMessagePackValue encoded = encoded();
		boolean isAnnouncement = ProbeData.SOURCE_ANNOUNCEMENT.equals(key) || ProbeData.TARGET_ANNOUNCEMENT.equals(key);
		if (!isAnnouncement || this.in.position() - start > MAX_DECODED_COLLECTION_BYTES) {
			return encoded;
		}
		this.in.rewind(start);
		return this.values.value();
	}

	private RawMessagePackValue encoded() {
		int start = this.in.position();
		this.in.skip();
		return new RawMessagePackValue(this.in.bytesSince(start));
	}

	private boolean isCollection() {
		ValueType type = this.in.nextType();
		return type == ValueType.ARRAY || type == ValueType.MAP;
	}

	/**
	 * Reads the data of a probe.
	 * @param in the input, positioned at a map
	 * @return the data, or {@code null} after skipping a map with too many entries
	 */
	static @Nullable ProbeData read(MessagePackInput in) {
		int size = in.mapHeader();
		if (size > MAX_ENTRIES) {
			in.skip(2 * size);
			return null;
		}
		ProbeDataReader reader = new ProbeDataReader(in, size);
		MemberUri source = reader.extractUri(SOURCE);
		MemberUri target = reader.extractUri(TARGET);
		long sentAt = reader.extractTime(SENT_AT);
		long answeredAt = reader.extractTime(ProbeData.ANSWERED_AT);
		return new ProbeData(source, target, sentAt, answeredAt, Collections.unmodifiableMap(reader.entries));
	}

	private @Nullable MemberUri extractUri(String key) {
		Object value = this.entries.get(key);
		String text = (value instanceof Binary binary) ? new String(binary.toByteArray(), StandardCharsets.UTF_8)
				: (value instanceof String string) ? string : null;
		MemberUri uri = (text != null) ? MemberUri.tryParse(text) : null;
		if (uri != null) {
			this.entries.remove(key);
		}
		return uri;
	}

	private long extractTime(String key) {
		long time = (this.entries.get(key) instanceof Number number) ? time(number) : ProbeData.UNKNOWN;
		if (time > 0) {
			this.entries.remove(key);
			return time;
		}
		return ProbeData.UNKNOWN;
	}

	private static long time(Number number) {
		if (number instanceof Long || (number instanceof Double && LuaNumbers.isLong(number.doubleValue()))) {
			return number.longValue();
		}
		return ProbeData.UNKNOWN;
	}

}
