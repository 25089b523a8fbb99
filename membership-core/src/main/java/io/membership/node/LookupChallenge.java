package io.membership.node;

import java.util.List;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.WireFormat;

/**
 * Proves that a seed has sent a packet after a lookup began. The challenge is a PING with
 * a random token, whose target is its own sender. Members of all releases return such a
 * PING, because a broadcast looks the same. Authenticated packets are numbered, so each
 * later packet of that seed is new as well. Packets of the other ciphers can be forged,
 * and need no proof.
 */
final class LookupChallenge {

	private static final String TOKEN_KEY = "b";

	/** Any time serves as the start of the lookup, because it has only one token. */
	private static final long START = 0;

	private final WireFormat format;

	private final Long token;

	LookupChallenge(WireFormat format, long token) {
		this.format = format;
		this.token = token;
	}

	/**
	 * Creates the challenge.
	 * @param sender the URI at which the seed can reach the client
	 */
	Message create(MemberUri sender, long wallMicros) {
		return new Message.Ping(sender,
				new ProbeData(sender, sender, wallMicros, ProbeData.UNKNOWN, Map.of(TOKEN_KEY, this.token)), List.of());
	}

	/** Returns whether the last decoded packet, which has this PING, is the challenge. */
	boolean acceptIfReturned(Message.Ping ping) {
		boolean isReturned = this.token.equals(ping.data().extra().get(TOKEN_KEY));
		if (isReturned && !isLastPacketNew()) {
			this.format.markSenderFresh(START);
		}
		return isReturned;
	}

	/** Returns whether the last decoded packet may be used. */
	boolean isLastPacketNew() {
		return this.format.wasSentSince(START);
	}

}
