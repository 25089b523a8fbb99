package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.util.function.Predicate;

import io.membership.MemberUri;
import io.membership.message.Message;

/**
 * Rewrites the sender of a member list lookup to its observed source address. A seed can
 * then respond to a client behind NAT, which does not know its public address.
 */
final class LookupSenderRewriter {

	private LookupSenderRewriter() {
	}

	/**
	 * Replaces the sender of a lookup with the packet's source address, and returns any
	 * other message unchanged. A lookup is an empty {@code SYNC_REQUEST} from a
	 * non-member. The source is validated like any claimed sender, so a forged source
	 * gains no amplification.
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
