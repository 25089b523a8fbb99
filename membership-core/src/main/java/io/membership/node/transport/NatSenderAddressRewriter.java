package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.util.function.Predicate;

import io.membership.MemberUri;
import io.membership.packet.Message;

/**
 * Corrects the sender address in lookups. A lookup is a request for the member list from
 * a client that has not joined the cluster. A client behind NAT does not know its public
 * address, so it writes an unreachable address into the request. This class substitutes
 * the packet's source address, so that the response reaches the client.
 */
final class NatSenderAddressRewriter {

	private NatSenderAddressRewriter() {
	}

	/**
	 * Replaces the sender of a lookup with the packet's source address. A lookup is an
	 * empty {@code SYNC_REQUEST} from a non-member. Any other message is returned
	 * unchanged.
	 * <p>
	 * An attacker could forge the source address, so that the large response goes to a
	 * victim. This amplification attack fails, because this node first pings the source
	 * address. This node sends the response only after it receives an ACK.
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
