package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.util.function.Predicate;

import io.membership.MemberUri;
import io.membership.message.Message;

/**
 * Corrects the sender address in a request for the member list from a client that has not
 * joined. A client behind NAT does not know its public address. Using the packet's source
 * address lets the response reach it.
 */
final class NatSenderAddressRewriter {

	private NatSenderAddressRewriter() {
	}

	/**
	 * Replaces the sender of a lookup with the packet's source address, and returns any
	 * other message unchanged. A lookup is an empty {@code SYNC_REQUEST} from a
	 * non-member. A forged source address cannot be used for an amplification attack,
	 * because the new sender must still answer a PING before it gets a large response.
	 */
	static Message withObservedSender(Message message, InetSocketAddress source, Predicate<MemberUri> isMember) {
		if (!(message instanceof Message.SyncRequest request) || !request.entries().isEmpty()
				|| !request.rumors().isEmpty()) {
			return message;
		}
		MemberUri claimed = request.sender();
		MemberUri observed = MemberUri.of(source);
		return (claimed == null || isMember.test(claimed) || isMember.test(observed)) ? message
				: new Message.SyncRequest(observed, request.entries(), request.rumors());
	}

}
