package io.membership.spring.boot.autoconfigure.sharding;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

import io.membership.Messages;

import org.springframework.util.Assert;

/**
 * A call as its owner receives it. {@code wire-protocol.md} describes the format.
 *
 * @param timeoutMillis the time for which the caller still waits
 * @param envelope the request as a typed message
 */
@SuppressWarnings("ArrayRecordComponent") // The array is neither changed nor compared
record KeyRequest(String key, String operation, int timeoutMillis, byte[] envelope) {

	static final int VERSION = 1;

	/** Leaves room for the longest key and name, at three bytes for each character. */
	static final int MAX_ENVELOPE_BYTES = Messages.MAX_CONTENT_BYTES - 4096;

	KeyRequest withKey(String other) {
		return new KeyRequest(other, this.operation, this.timeoutMillis, this.envelope);
	}

	byte[] encode() {
		ByteArrayOutputStream header = new ByteArrayOutputStream();
		try (DataOutputStream out = new DataOutputStream(header)) {
			out.writeByte(VERSION);
			out.writeInt(this.timeoutMillis);
			out.writeUTF(this.key);
			out.writeUTF(this.operation);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return ByteBuffer.allocate(header.size() + this.envelope.length)
			.put(header.toByteArray())
			.put(this.envelope)
			.array();
	}

	/**
	 * @throws IllegalArgumentException if the content is malformed
	 */
	static KeyRequest decode(byte[] content) {
		try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(content))) {
			Assert.isTrue(in.readByte() == VERSION, "The call of a sharded job has an unknown version");
			int timeoutMillis = in.readInt();
			return new KeyRequest(in.readUTF(), in.readUTF(), timeoutMillis,
					Arrays.copyOfRange(content, content.length - in.available(), content.length));
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("The call of a sharded job is malformed", ex);
		}
	}

}
