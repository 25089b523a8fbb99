package io.membership.messaging;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * The unencrypted start of a message connection, which yields the ciphers for both
 * directions. The server sends a random number. The client answers with its own random
 * number, the hash of its cluster name, and the fingerprint of its key.
 * <p>
 * The keys are derived from all of these bytes. A side proves that it has the cluster key
 * with its first record. A recorded connection is useless, because the other side's
 * random number differs each time.
 */
final class Handshake {

	static final int RANDOM_BYTES = 32;

	static final int CLIENT_BYTES = RANDOM_BYTES + Integer.BYTES + 1 + Integer.BYTES;

	private final boolean isClient;

	private final long clusterTag;

	private final Set<Long> acceptedClusterTags;

	private final byte[] ownRandom;

	Handshake(boolean isClient, byte[] ownRandom, long clusterTag, Set<Long> acceptedClusterTags) {
		this.isClient = isClient;
		this.clusterTag = clusterTag;
		this.acceptedClusterTags = acceptedClusterTags;
		this.ownRandom = ownRandom;
	}

	boolean isClient() {
		return this.isClient;
	}

	/** Returns the bytes to send before anything has been received. */
	ByteBuffer firstBytes() {
		return ByteBuffer.wrap(this.ownRandom, 0, this.isClient ? 0 : RANDOM_BYTES);
	}

	/**
	 * Reads the other side's part.
	 * @return the result, or {@code null} if more bytes are needed
	 */
	@Nullable Result read(ByteBuffer in, ConnectionKeys keys) throws ProtocolException {
		byte[] received = new byte[this.isClient ? RANDOM_BYTES : CLIENT_BYTES];
		if (in.remaining() < received.length) {
			return null;
		}
		in.get(received);
		byte[] clientPart = this.isClient ? clientPart(keys) : received;
		Integer fingerprint = fingerprintIn(ByteBuffer.wrap(clientPart, RANDOM_BYTES, CLIENT_BYTES - RANDOM_BYTES));
		byte[] transcript = ByteBuffer.allocate(RANDOM_BYTES + CLIENT_BYTES)
			.put(this.isClient ? received : this.ownRandom)
			.put(clientPart)
			.array();
		RecordCipher reader = new RecordCipher(transcript, !this.isClient);
		RecordCipher writer = new RecordCipher(transcript, this.isClient);
		if (fingerprint != null) {
			reader.useKey(fingerprint, keys.masterKey(fingerprint));
			writer.useKey(fingerprint, keys.masterKey(fingerprint));
		}
		if (!keys.accepts(fingerprint)) {
			throw new ProtocolException("This node's encryption settings do not allow the connection");
		}
		return new Result(reader, writer, ByteBuffer.wrap(clientPart, 0, this.isClient ? CLIENT_BYTES : 0));
	}

	private byte[] clientPart(ConnectionKeys keys) {
		Integer primary = keys.primary();
		return ByteBuffer.allocate(CLIENT_BYTES)
			.put(this.ownRandom)
			.putInt((int) this.clusterTag)
			.put((byte) ((primary != null) ? 1 : 0))
			.putInt(Objects.requireNonNullElse(primary, 0))
			.array();
	}

	private @Nullable Integer fingerprintIn(ByteBuffer parameters) throws ProtocolException {
		int tag = parameters.getInt();
		if (this.acceptedClusterTags.stream().noneMatch((accepted) -> accepted.intValue() == tag)) {
			throw new ProtocolException("The peer belongs to another cluster");
		}
		int mode = parameters.get();
		if (mode != 0 && mode != 1) {
			throw new ProtocolException("The peer uses the unknown encryption mode " + mode);
		}
		return (mode == 1) ? parameters.getInt() : null;
	}

	/**
	 * The outcome of a handshake.
	 *
	 * @param reader opens incoming records
	 * @param writer seals outgoing records
	 * @param answer the bytes to send before the first record
	 */
	record Result(RecordCipher reader, RecordCipher writer, ByteBuffer answer) {
	}

}
