package io.membership.wire;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.jspecify.annotations.Nullable;

/**
 * Decodes gossiped member states. A rumor is the array {@code [uri, status, incarnation,
 * payload, ttl]}, with an optional sixth element. An entry of a SYNC message has only the
 * first four elements.
 * <p>
 * This class is stricter than Tarantool. It rejects a state with a malformed URI, an
 * unknown status, or an incarnation that a {@code double} cannot represent exactly. A
 * rejected state is returned as {@code null}, and the rest of the packet is still used.
 */
final class RumorReader {

	private static final MemberStatus[] STATUSES = MemberStatus.values();

	/** The status of a rumor that omits it, as in Tarantool. */
	private static final double DEFAULT_STATUS = MemberStatus.DEAD.code();

	/** The incarnation of a rumor that omits it, as in Tarantool. */
	private static final double DEFAULT_INCARNATION = 1;

	/**
	 * The maximum number of strings per packet that are parsed as numbers. Tarantool
	 * accepts "5" in place of 5, so this class does too. Real members never send such
	 * strings, and the limit stops an attacker from wasting CPU time with them.
	 */
	private static final int MAX_NUMERIC_STRINGS = 8;

	private final MessagePackInput in;

	private final UriCache uris;

	/**
	 * Whether the depth of each payload must be checked. The check is needed only if the
	 * packet as a whole is nested more deeply than the limit for payloads.
	 */
	private final boolean mayBeTooDeep;

	private int numericStrings;

	RumorReader(MessagePackInput in, int depth, UriCache uris) {
		this.in = in;
		this.mayBeTooDeep = depth > MessagePackValidator.MAX_PAYLOAD_DEPTH;
		this.uris = uris;
	}

	/** Reads a rumor. Every element except the URI is optional. */
	@Nullable Rumor rumor() {
		int length = header();
		MemberUri uri = (length > 0) ? this.uris.read(this.in) : null;
		Rumor common = (length == 5 && uri != null) ? tryReadOneByteFields(uri) : null;
		return (common != null) ? common : readFields(uri, length);
	}

	/**
	 * Reads the rest of a rumor that has three small valid numbers and no payload. For
	 * any other rumor, consumes nothing and returns {@code null}. The four bytes exist,
	 * because the input has been validated.
	 */
	private @Nullable Rumor tryReadOneByteFields(MemberUri uri) {
		int start = this.in.position();
		byte status = this.in.byteAt(start);
		byte incarnation = this.in.byteAt(start + 1);
		byte payload = this.in.byteAt(start + 2);
		byte timeToLive = this.in.byteAt(start + 3);
		if (status < 1 || status > STATUSES.length || incarnation < 1 || payload != MessageFormat.NIL.code()
				|| timeToLive < 0) {
			return null;
		}
		this.in.consume(4);
		return new Rumor(uri, STATUSES[status - 1], incarnation, null, timeToLive);
	}

	private @Nullable Rumor readFields(@Nullable MemberUri uri, int length) {
		double status = number(length > 1, DEFAULT_STATUS);
		double incarnation = number(length > 2, DEFAULT_INCARNATION);
		EncodedPayload payload = payload(length > 3);
		double timeToLive = number(length > 4, 0);
		RumorExtensionFields extensionFields = (length > 5) ? RumorExtensionFieldsCodec.read(this.in, this.uris)
				: RumorExtensionFields.NONE;
		if (length > 6) {
			this.in.skip(length - 6);
		}
		return rumor(uri, status, incarnation, payload, timeToLive, extensionFields);
	}

	/**
	 * Reads an entry of a SYNC message. The URI, status and incarnation are required.
	 */
	@Nullable Rumor entry() {
		int length = header();
		MemberUri uri = (length > 0) ? this.uris.read(this.in) : null;
		double status = number(length > 1, Double.NaN);
		double incarnation = number(length > 2, Double.NaN);
		EncodedPayload payload = payload(length > 3);
		this.in.skip(length - 4);
		return rumor(uri, status, incarnation, payload, 0, RumorExtensionFields.NONE);
	}

	/**
	 * Reads an array header and returns the array's length. If the next value is not an
	 * array, skips that value and returns 0.
	 */
	private int header() {
		if (this.in.nextIsArray()) {
			return this.in.arrayHeader();
		}
		this.in.skip();
		return 0;
	}

	private double number(boolean present, double fallback) {
		if (!present) {
			return fallback;
		}
		if (this.in.nextIsFixInt()) {
			return this.in.fixInt();
		}
		if (this.in.nextIsString() && this.numericStrings++ >= MAX_NUMERIC_STRINGS) {
			this.in.skip();
			return Double.NaN;
		}
		return LuaNumbers.read(this.in, fallback);
	}

	/**
	 * Reads a payload, which must be a map or an array. Returns {@code null} if the value
	 * is missing, has another type, or is nested too deeply.
	 */
	private @Nullable EncodedPayload payload(boolean present) {
		if (!present || this.in.skipIfNil()) {
			return null;
		}
		ValueType type = this.in.nextType();
		int start = this.in.position();
		this.in.skip();
		boolean table = type == ValueType.MAP || type == ValueType.ARRAY;
		return (table && !(this.mayBeTooDeep && isTooDeep(start))) ? EncodedPayload.readSince(start, this.in) : null;
	}

	private boolean isTooDeep(int start) {
		return MessagePackValidator.depth(this.in.bytesSince(start)) > MessagePackValidator.MAX_PAYLOAD_DEPTH;
	}

	private static @Nullable Rumor rumor(@Nullable MemberUri uri, double status, double incarnation,
			@Nullable EncodedPayload payload, double timeToLive, RumorExtensionFields extensionFields) {
		if (uri == null || !isIntegerWithin(status, STATUSES.length)
				|| !isIntegerWithin(incarnation, Rumor.MAX_INCARNATION)) {
			return null;
		}
		return new Rumor(uri, STATUSES[(int) status - 1], (long) incarnation, payload,
				Double.isNaN(timeToLive) ? 0 : timeToLive, extensionFields);
	}

	private static boolean isIntegerWithin(double value, double max) {
		return value >= 1 && value <= max && value == Math.rint(value);
	}

}
