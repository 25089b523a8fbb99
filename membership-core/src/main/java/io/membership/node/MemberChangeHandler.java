package io.membership.node;

import java.net.InetSocketAddress;
import java.util.function.Function;

import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.net.AddressBook;
import io.membership.swim.Sighting;
import org.jspecify.annotations.Nullable;

/**
 * Applies the member changes that the protocol reports. It updates the member list that
 * the application reads and the transport's state for each member, logs the change, and
 * notifies the listeners. Confined to the protocol thread.
 */
final class MemberChangeHandler {

	private final MemberView view;

	private final AddressBook addresses;

	private final Strangers rejectedSenders;

	private final Detours tcpFallback;

	private final LostDatagrams lossDetector;

	private final Invitations lifelines;

	private final NodeEncryption encryption;

	private final MemberLog log;

	private final Listeners listeners;

	/** A field, so that an update does not allocate a lambda. */
	private final Function<MemberUri, @Nullable InetSocketAddress> addressOf;

	MemberChangeHandler(MemberView view, AddressBook addresses, Strangers rejectedSenders, Detours tcpFallback,
			LostDatagrams lossDetector, Invitations lifelines, NodeEncryption encryption, MemberLog log,
			Listeners listeners) {
		this.view = view;
		this.addresses = addresses;
		this.rejectedSenders = rejectedSenders;
		this.tcpFallback = tcpFallback;
		this.lossDetector = lossDetector;
		this.lifelines = lifelines;
		this.encryption = encryption;
		this.log = log;
		this.listeners = listeners;
		this.addressOf = addresses::known;
	}

	void update(Sighting member) {
		if (this.view.put(member)) {
			this.lifelines.markStale();
		}
		if (member.known().status() != MemberStatus.ALIVE) {
			this.addresses.recheck(member.known().uri());
		}
		else {
			this.rejectedSenders.joined(member.known().uri(), this.addressOf);
		}
	}

	void remove(MemberUri uri) {
		this.view.remove(uri);
		this.lifelines.markStale();
		InetSocketAddress address = this.addresses.known(uri);
		if (address != null && this.addresses.allAt(address).stream().noneMatch(this.view::contains)) {
			this.tcpFallback.forget(address);
		}
		this.addresses.forget(uri);
		this.lossDetector.forget(uri);
		this.tcpFallback.forget(uri);
		this.encryption.forget(uri);
	}

	void publish(MembershipEvent event) {
		if (event instanceof MemberStatusChangedEvent && event.member().status() == MemberStatus.DEAD) {
			this.tcpFallback.died(this.addresses.known(event.member().uri()));
		}
		this.log.write(() -> event);
		this.listeners.publish(event);
	}

}
