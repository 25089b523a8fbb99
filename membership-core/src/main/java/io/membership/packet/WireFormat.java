package io.membership.packet;

/**
 * Gives the protocol layer access to the codec. The protocol layer asks for encoded
 * sizes, so that it can fill a packet exactly to the size limit. It also uses this
 * interface to read and update the state of replay protection.
 */
public interface WireFormat {

	/**
	 * Returns the encoded size of a message.
	 * @return the size in bytes, before encryption
	 */
	int sizeOf(Message message);

	/**
	 * Returns the encoded size of a piggybacked rumor.
	 * @return the size in bytes, without the header of the enclosing array
	 */
	int sizeOfRumor(Rumor rumor);

	/**
	 * Returns the encoded size of a push-pull entry.
	 * @param rumor the entry
	 * @return the size in bytes, without the header of the enclosing array
	 */
	int sizeOfEntry(Rumor rumor);

	/**
	 * Returns the encoded size of an array header.
	 * @param elements the number of elements in the array
	 * @return the size in bytes
	 */
	int sizeOfArrayHeader(int elements);

	/**
	 * Returns the maximum size of a message that fits in a packet.
	 * @param maxPacketSize the size limit after encryption, in bytes
	 * @return the size limit before encryption, in bytes
	 */
	int capacity(int maxPacketSize);

	/**
	 * Returns whether this node accepts only authenticated packets. If so, a packet that
	 * cannot be decrypted must not change a member's status, because its source address
	 * may be forged.
	 * @return {@code true} if every accepted packet is authenticated
	 */
	boolean isAuthenticated();

	/**
	 * Records that the last decoded packet answers a request that this process sent at
	 * {@code requestNanos}, so that {@link #wasSentSince} can rule out replays. The
	 * answer proves that this packet, and every later packet from the same sender, was
	 * created after that time.
	 * @param requestNanos the time at which the request was sent
	 */
	default void markSenderFresh(long requestNanos) {
	}

	/**
	 * Returns whether the last decoded packet was provably sent after the given time, and
	 * therefore is not a replay of an older packet.
	 * @param nanos a time on the same clock as in {@link #markSenderFresh}
	 * @return {@code true} if that is proven, or if the packet's cipher has no replay
	 * protection
	 */
	default boolean wasSentSince(long nanos) {
		return true;
	}

	/**
	 * Switches to a new session key for outgoing packets. This is needed after the
	 * process is restored from a memory snapshot. The restored process would otherwise
	 * repeat sequence numbers under the old key, and peers would drop its packets as
	 * replays.
	 */
	default void renewSessionKey() {
	}

	/**
	 * Returns the empty payload.
	 * @return a payload without entries
	 */
	Payload emptyPayload();

}
