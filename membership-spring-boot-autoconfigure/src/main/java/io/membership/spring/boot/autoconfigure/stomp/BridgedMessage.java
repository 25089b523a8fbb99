package io.membership.spring.boot.autoconfigure.stomp;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.messaging.support.NativeMessageHeaderAccessor;
import org.springframework.util.MimeType;

/**
 * A STOMP message between instances, and its wire format, which
 * {@code docs/maintainers/wire-protocol.md} describes. Of Spring's headers, only those
 * that a client can see are included.
 *
 * @param target the handler that gets the message
 * @param destination the destination, which is unresolved for a user
 * @param session the only session that may receive a user's message, or {@code null}
 * @param contentType the content type, or {@code null}
 * @param nativeHeaders the names and values of the STOMP headers, in alternation
 * @param payload the body
 */
@SuppressWarnings("ArrayRecordComponent") // The payload is passed on without a copy
record BridgedMessage(Target target, String destination, @Nullable String session, @Nullable MimeType contentType,
		List<String> nativeHeaders, byte[] payload) {

	private static final byte VERSION = 1;

	private static final byte TO_BROKER = 1;

	private static final byte TO_USER = 2;

	private static final byte TO_SESSION = 3;

	static BridgedMessage of(Target target, String destination, @Nullable String session, MessageHeaders headers,
			byte[] payload) {
		Object type = headers.get(MessageHeaders.CONTENT_TYPE);
		MimeType contentType = (type instanceof MimeType parsed) ? parsed
				: (type != null) ? MimeType.valueOf(type.toString()) : null;
		return new BridgedMessage(target, destination, session, contentType, nativeHeadersOf(headers), payload);
	}

	private static List<String> nativeHeadersOf(MessageHeaders headers) {
		if (!(headers.get(NativeMessageHeaderAccessor.NATIVE_HEADERS) instanceof Map<?, ?> byName)) {
			return List.of();
		}
		List<String> pairs = new ArrayList<>();
		byName.forEach((name, values) -> {
			if (values instanceof List<?> list) {
				for (Object value : list) {
					if (value != null) {
						pairs.add(String.valueOf(name));
						pairs.add(value.toString());
					}
				}
			}
		});
		return List.copyOf(pairs);
	}

	Message<byte[]> toMessage() {
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);
		headers.setDestination(this.destination);
		if (this.session != null) {
			headers.setSessionId(this.session);
		}
		if (this.contentType != null) {
			headers.setContentType(this.contentType);
		}
		for (int i = 0; i < this.nativeHeaders.size(); i += 2) {
			headers.addNativeHeader(this.nativeHeaders.get(i), this.nativeHeaders.get(i + 1));
		}
		return MessageBuilder.createMessage(this.payload, headers.getMessageHeaders());
	}

	long encodedSize() {
		long size = 2 + WireFields.sizeOf(this.destination) + WireFields.sizeOf(contentTypeText()) + 2 * Integer.BYTES
				+ this.payload.length;
		for (String text : this.nativeHeaders) {
			size += WireFields.sizeOf(text);
		}
		return size + ((this.session != null) ? WireFields.sizeOf(this.session) : 0);
	}

	private String contentTypeText() {
		return (this.contentType != null) ? this.contentType.toString() : "";
	}

	byte[] encode() {
		ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(encodedSize()));
		out.put(VERSION).put((this.session != null) ? TO_SESSION : (this.target == Target.USER) ? TO_USER : TO_BROKER);
		WireFields.putString(out, this.destination);
		if (this.session != null) {
			WireFields.putString(out, this.session);
		}
		WireFields.putString(out, contentTypeText());
		out.putInt(this.nativeHeaders.size() / 2);
		for (String text : this.nativeHeaders) {
			WireFields.putString(out, text);
		}
		return out.putInt(this.payload.length).put(this.payload).array();
	}

	/**
	 * Decodes a message.
	 * @throws IllegalArgumentException if it is malformed or has another version
	 */
	static BridgedMessage decode(byte[] content) {
		return WireFields.decode(content, VERSION, (in) -> {
			byte kind = in.get();
			if (kind < TO_BROKER || kind > TO_SESSION) {
				throw new IllegalArgumentException("Unknown kind " + kind);
			}
			String destination = WireFields.getString(in);
			String session = (kind == TO_SESSION) ? WireFields.getString(in) : null;
			String contentType = WireFields.getString(in);
			List<String> headers = new ArrayList<>();
			for (int left = WireFields.getCount(in, 2 * Integer.BYTES); left > 0; left--) {
				headers.add(WireFields.getString(in));
				headers.add(WireFields.getString(in));
			}
			int length = WireFields.getCount(in, 1);
			byte[] payload = Arrays.copyOfRange(content, in.position(), in.position() + length);
			in.position(in.position() + length);
			return new BridgedMessage((kind == TO_BROKER) ? Target.BROKER : Target.USER, destination, session,
					contentType.isEmpty() ? null : MimeType.valueOf(contentType), headers, payload);
		});
	}

	/** The handler that gets a message on the receiving instance. */
	enum Target {

		/** The simple broker. */
		BROKER,

		/** The handler that resolves user destinations. */
		USER

	}

}
