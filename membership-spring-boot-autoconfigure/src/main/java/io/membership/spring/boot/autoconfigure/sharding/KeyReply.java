package io.membership.spring.boot.autoconfigure.sharding;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.MessageException;
import io.membership.MessageFailure;
import io.membership.spring.boot.sharding.HandlerException;

/**
 * The owner's answer to a {@link KeyRequest}. {@code wire-protocol.md} describes the
 * format.
 *
 * @param content the reply as a typed message if the status is {@link Status#OK}, and
 * otherwise a text in UTF-8
 */
@SuppressWarnings("ArrayRecordComponent") // The array is neither changed nor compared
record KeyReply(Status status, byte[] content) {

	private static final int MAX_MESSAGE_LENGTH = 500;

	static final KeyReply MOVING = of(Status.TRY_AGAIN, "Its key is moving to another instance");

	static final KeyReply LATE = of(Status.TRY_AGAIN, "Earlier calls have not ended on the key's owner");

	/** The tab tells the caller to try the next instance in the key's order. */
	static final KeyReply LEAVING = of(Status.TRY_AGAIN, "\tIts key's owner is giving it up");

	boolean isLeaving() {
		return this.status == Status.TRY_AGAIN && this.content.length > 0 && this.content[0] == '\t';
	}

	static KeyReply of(Status status, String text) {
		return new KeyReply(status, text.getBytes(StandardCharsets.UTF_8));
	}

	/** The text has the names of the classes in its first line, and then the message. */
	static KeyReply of(Status status, Throwable failure) {
		String types = typeNames(failure).collect(Collectors.joining(" "));
		String message = Objects.toString(failure.getMessage(), "");
		return of(status, types + "\n" + message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)));
	}

	/** Returns the names of an exception's class and of its superclasses. */
	static Stream<String> typeNames(Throwable failure) {
		return Stream.<Class<?>>iterate(failure.getClass(), (type) -> type != Object.class, Class::getSuperclass)
			.map(Class::getName);
	}

	/** Returns why the call has not succeeded. */
	MessageException toException() {
		String text = new String(this.content, StandardCharsets.UTF_8);
		return switch (this.status) {
			case HANDLER_FAILED, PREPARATION_FAILED -> {
				int end = Math.max(0, text.indexOf('\n'));
				yield new HandlerException(List.of(printable(text.substring(0, end)).split(" ", -1)),
						printable(text.substring(end)).strip(), this.status == Status.HANDLER_FAILED);
			}
			case QUEUE_FULL -> new MessageException(MessageFailure.QUEUE_FULL, printable(text));
			case NO_OPERATION -> new MessageException(MessageFailure.NO_HANDLER, printable(text));
			case OK, TRY_AGAIN -> throw new IllegalStateException("The call has not failed");
		};
	}

	String text() {
		return printable(new String(this.content, StandardCharsets.UTF_8));
	}

	static String printable(String text) {
		return text.replaceAll("\\p{Cc}", " ");
	}

	byte[] encode() {
		return ByteBuffer.allocate(1 + this.content.length).put(this.status.code).put(this.content).array();
	}

	/**
	 * @throws MessageException if the content is malformed
	 */
	static KeyReply decode(byte[] bytes) {
		for (Status status : Status.values()) {
			if (bytes.length > 0 && bytes[0] == status.code) {
				return new KeyReply(status, Arrays.copyOfRange(bytes, 1, bytes.length));
			}
		}
		throw new MessageException(MessageFailure.RESPONDER_FAILED, "The reply of a sharded job is malformed");
	}

	enum Status {

		OK(0),

		/** The call has not run, usually because the receiver does not own the key. */
		TRY_AGAIN(1),

		QUEUE_FULL(2),

		NO_OPERATION(3),

		/** The state could not be loaded, or the request could not be read. */
		PREPARATION_FAILED(4),

		/** The handler has thrown, or its change could not be saved. */
		HANDLER_FAILED(5);

		private final byte code;

		Status(int code) {
			this.code = (byte) code;
		}

	}

}
