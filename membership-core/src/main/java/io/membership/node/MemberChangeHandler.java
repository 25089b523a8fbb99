package io.membership.node;

import java.net.InetSocketAddress;
import java.util.function.Function;

import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.net.AddressBook;
import io.membership.node.listeners.ListenerRegistry;
import io.membership.node.state.ReadableMemberList;
import io.membership.node.transport.LargePacketLossDetector;
import io.membership.node.transport.LifelineHandshake;
import io.membership.node.transport.NodeEncryption;
import io.membership.node.transport.RejectedSenderTracker;
import io.membership.node.transport.TcpFallback;
import io.membership.swim.state.MemberSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * Applies the member changes that the protocol reports. It updates the member list that
 * the application reads. It also updates the transport's state for the member, logs the
 * change, and notifies the listeners. Confined to the protocol thread.
 */
final class MemberChangeHandler {

	private final ReadableMemberList memberList;

	private final AddressBook addressBook;

	private final RejectedSenderTracker rejectedSenders;

	private final TcpFallback tcpFallback;

	private final LargePacketLossDetector lossDetector;

	private final LifelineHandshake lifelines;

	private final NodeEncryption encryption;

	private final MemberChangeLogger changeLogger;

	private final ListenerRegistry listeners;

	/**
	 * Looks up a member's address. The function is kept in a field, so that each update
	 * does not allocate a new lambda.
	 */
	private final Function<MemberUri, @Nullable InetSocketAddress> addressOf;

	MemberChangeHandler(ReadableMemberList memberList, AddressBook addressBook, RejectedSenderTracker rejectedSenders,
			TcpFallback tcpFallback, LargePacketLossDetector lossDetector, LifelineHandshake lifelines,
			NodeEncryption encryption, MemberChangeLogger changeLogger, ListenerRegistry listeners) {
		this.memberList = memberList;
		this.addressBook = addressBook;
		this.rejectedSenders = rejectedSenders;
		this.tcpFallback = tcpFallback;
		this.lossDetector = lossDetector;
		this.lifelines = lifelines;
		this.encryption = encryption;
		this.changeLogger = changeLogger;
		this.listeners = listeners;
		this.addressOf = addressBook::cachedAddress;
	}

	void update(MemberSnapshot member) {
		if (this.memberList.put(member)) {
			this.lifelines.markStale();
		}
		if (member.state().status() != MemberStatus.ALIVE) {
			this.addressBook.markUncertain(member.state().uri());
		}
		else {
			this.rejectedSenders.recordAlive(member.state().uri(), this.addressOf);
		}
	}

	void remove(MemberUri uri) {
		this.memberList.remove(uri);
		this.lifelines.markStale();
		InetSocketAddress address = this.addressBook.cachedAddress(uri);
		if (address != null && this.addressBook.allUrisAt(address).stream().noneMatch(this.memberList::contains)) {
			this.tcpFallback.forget(address);
		}
		this.addressBook.remove(uri);
		this.lossDetector.forget(uri);
		this.tcpFallback.forget(uri);
		this.encryption.forget(uri);
	}

	void publish(MembershipEvent event) {
		if (event instanceof MemberStatusChangedEvent && event.member().status() == MemberStatus.DEAD) {
			this.tcpFallback.onDeclaredDead(this.addressBook.cachedAddress(event.member().uri()));
		}
		this.changeLogger.log(event);
		this.listeners.publish(event);
	}

}
