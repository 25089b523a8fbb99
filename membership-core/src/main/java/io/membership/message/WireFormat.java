package io.membership.message;

/**
 * The protocol layer's interface to the codec. It provides encoded sizes, so that packets
 * can be filled exactly to their limit, and the state of replay protection.
 */
public interface WireFormat {

	/**
	 * Returns the encoded size of a message.
	 * @param message the message
	 * @return the size in bytes, before encryption
	 */
	int sizeOf(Message message);

	/**
	 * Returns the encoded size of a piggybacked rumor.
	 * @param rumor the rumor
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
	 * Returns whether this node accepts only authenticated packets. Such a node does not
	 * change a member's status because of a packet that it cannot decrypt, because the
	 * packet's source address may be forged.
	 * @return {@code true} if every accepted packet is authenticated
	 */
	boolean isAuthenticated();

	/**
	 * Records that the last decoded packet is the response to a request from this
	 * process. This proves that the sender created the packet after the request, and the
	 * same holds for all its later packets. {@link #wasSentSince} uses this proof to rule
	 * out replays.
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
