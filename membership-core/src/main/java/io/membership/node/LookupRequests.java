package io.membership.node;

import java.net.InetSocketAddress;
import java.util.function.Predicate;

import io.membership.MemberUri;
import io.membership.message.Message;

/**
 * Lets a seed answer a {@link Visitor} behind NAT, which cannot know its public address.
 */
final class LookupRequests {

	private LookupRequests() {
	}

	/**
	 * Replaces the sender of a look-up with the packet's source address, and returns any
	 * other message unchanged. A look-up is an empty {@code SYNC_REQUEST} from a
	 * non-member. The source is validated like any claimed sender, so a forged one gains
	 * no amplification.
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
