package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.net.AddressBook;
import io.membership.node.state.ReadableMemberList;
import io.membership.packet.Message;
import io.membership.swim.SwimProtocol;

/**
 * Passes the message of a valid packet to the protocol, and records the address, the
 * transport and the cipher of its sender. Confined to the protocol thread.
 */
public final class PacketDispatcher {

	private final Supplier<SwimProtocol> protocol;

	private final BooleanSupplier isTarantoolMode;

	private final NodeEncryption encryption;

	private final TcpFallback tcpFallback;

	private final LifelineHandshake lifelines;

	private final AddressBook addressBook;

	private final PeerAddressLearner addressLearner;

	private final UnroutableHostWarning unroutableHostWarning;

	private final ReadableMemberList memberList;

	public PacketDispatcher(Supplier<SwimProtocol> protocol, BooleanSupplier isTarantoolMode, NodeEncryption encryption,
			TcpFallback tcpFallback, LifelineHandshake lifelines, AddressBook addressBook,
			PeerAddressLearner addressLearner, UnroutableHostWarning unroutableHostWarning,
			ReadableMemberList memberList) {
		this.protocol = protocol;
		this.isTarantoolMode = isTarantoolMode;
		this.encryption = encryption;
		this.tcpFallback = tcpFallback;
		this.lifelines = lifelines;
		this.addressBook = addressBook;
		this.addressLearner = addressLearner;
		this.unroutableHostWarning = unroutableHostWarning;
		this.memberList = memberList;
	}

	/** Corrects the sender of a UDP message from a client behind NAT. */
	Message withObservedSender(Message message, InetSocketAddress from) {
		return this.isTarantoolMode.getAsBoolean() ? message
				: NatSenderAddressRewriter.withObservedSender(message, from, this.memberList::contains);
	}

	void dispatch(Message message, InetSocketAddress from, boolean byTcp, int length) {
		MemberUri self = this.memberList.self().uri();
		if (message.sender() != null) {
			this.unroutableHostWarning.onMessage(self, message.sender(), from.getAddress());
			this.tcpFallback.onReceived(message, from, this.addressBook.cachedAddress(message.sender()), byTcp);
			this.encryption.recordCipher(message.sender());
		}
		this.addressLearner.learn(message, from, self);
		if (self.equals(message.sender()) && from.getPort() != 0) {
			this.protocol.get().messageReceiver().receiveFromOwnUri(message, MemberUri.of(from), length);
		}
		else {
			this.protocol.get().messageReceiver().receive(message);
		}
		if (message instanceof Message.Lifeline lifeline) {
			this.lifelines.receive(lifeline);
		}
	}

}
