package io.membership.message;

import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.membership.Encryption;
import io.membership.Evidence;
import io.membership.InvalidPayloadException;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;

/**
 * What the application wants to say must fit one datagram, whoever carries it. Otherwise
 * it is refused at the call, with an {@link InvalidPayloadException}.
 */
public final class Room {

	/** A URI of 43 characters, as long as host names of cloud providers are. */
	private static final MemberUri LONG_URI = MemberUri.of("x".repeat(37), MemberUri.MAX_PORT);

	private Room() {
	}

	/**
	 * Checks the largest datagram that has to carry the payload: an ACK to a member with
	 * a long URI, with every number at its widest. For a member with a still longer one
	 * the opinion of it gives way, and at last the payload: strangers choose their URIs,
	 * so these must not decide what this node can say.
	 */
	public static void checkPayload(Payload payload, MemberUri self, WireFormat format, MembershipOptions options) {
		MemberUri uri = (self.port() != 0) ? self : MemberUri.of(self.host(), MemberUri.MAX_PORT);
		MemberUri other = longBeside(uri);
		Rumor opinion = new Rumor(other, MemberStatus.ALIVE, Rumor.MAX_INCARNATION, null, Short.MAX_VALUE);
		int capacity = format.capacity(options.maxPacketSize());
		int keys = (capacity < options.maxPacketSize()) ? Encryption.MOST_KEYS : 0;
		Supplement supplement = options.extensions().isEmpty() ? Supplement.NONE
				: Supplement.ofSelf(Byte.MAX_VALUE, Supplement.MAX_BOOT_ID)
					.withKeys(Collections.nCopies(keys, -1))
					.at(-1);
		Rumor myself = new Rumor(uri, MemberStatus.ALIVE, Rumor.MAX_INCARNATION, payload, Short.MAX_VALUE, supplement);
		ProbeData data = new ProbeData(other, uri, Long.MAX_VALUE, Long.MAX_VALUE, introductions(options));
		check("payload", new Message.Ack(uri, data, List.of(opinion, myself)), format, options);
	}

	/** Returns what two nodes with extensions add to the data of a probe. */
	private static Map<?, ?> introductions(MembershipOptions options) {
		if (options.extensions().isEmpty()) {
			return Map.of();
		}
		Object longest = new Introduction(Byte.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE).toValue();
		return Map.of(ProbeData.SOURCE_INTRODUCTION, longest, ProbeData.TARGET_INTRODUCTION, longest);
	}

	/** Returns the longest URI of another member that a node reckons with. */
	public static MemberUri longBeside(MemberUri self) {
		return (self.length() > LONG_URI.length()) ? self : LONG_URI;
	}

	/** Checks the widest message that will have to carry something. */
	public static void check(String what, Message widest, WireFormat format, MembershipOptions options) {
		int size = format.sizeOf(widest);
		int capacity = format.capacity(options.maxPacketSize());
		if (size > capacity) {
			throw new InvalidPayloadException("The " + what + " is " + (size - capacity)
					+ " bytes too large: its packet needs " + size + " bytes, but only " + capacity
					+ " bytes are available with a maximum packet size of " + options.maxPacketSize() + " bytes");
		}
	}

}
