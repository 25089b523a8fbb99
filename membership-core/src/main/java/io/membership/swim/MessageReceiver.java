package io.membership.swim;

import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.swim.gossip.AddressValidation;
import io.membership.swim.gossip.DuplicateUriDetector;
import io.membership.swim.gossip.ForeignClusterFilter;
import io.membership.swim.gossip.GossipHandler;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.RunState;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Transport;
import io.membership.swim.sync.PauseRecovery;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for all received messages. It drops messages from other clusters, and
 * messages that were queued during a long pause of this process. For every other message
 * it first applies the piggybacked rumors and then calls the {@link MessageDispatcher},
 * so that any reply already reflects those rumors.
 */
public final class MessageReceiver {

	private final Scheduler scheduler;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final AddressValidation addresses;

	private final RunState runState;

	private final PauseRecovery pauseRecovery;

	private final ForeignClusterFilter clusterFilter;

	private final DuplicateUriDetector duplicates;

	private final GossipHandler gossip;

	private final MessageDispatcher dispatcher;

	MessageReceiver(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options, LocalHealth health,
			MemberTable table, AddressValidation addresses, RunState runState, PauseRecovery pauseRecovery,
			ForeignClusterFilter clusterFilter, DuplicateUriDetector duplicates, GossipHandler gossip,
			MessageDispatcher dispatcher) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.options = options;
		this.health = health;
		this.table = table;
		this.addresses = addresses;
		this.runState = runState;
		this.pauseRecovery = pauseRecovery;
		this.clusterFilter = clusterFilter;
		this.duplicates = duplicates;
		this.gossip = gossip;
		this.dispatcher = dispatcher;
	}

	/**
	 * Returns whether a packet exceeds the receive limit. The limit applies only in
	 * Tarantool mode, because Tarantool reads no more than its own maximum packet size.
	 * Packets of the default size are always accepted, so that a cluster can lower the
	 * size in a rolling change.
	 * @param length the packet size in bytes
	 * @return whether to drop the packet
	 */
	public boolean isOversized(int length) {
		return this.table.isTarantoolMode()
				&& length > Math.max(this.options.get().maxPacketSize(), MembershipOptions.REFERENCE.maxPacketSize());
	}

	/**
	 * Credits a received packet to its sender's amplification limit. Until its address is
	 * validated, a sender is sent only a small multiple of the bytes received from it.
	 * @param sender the sender that the packet names, or {@code null}
	 * @param length the packet size in bytes
	 */
	public void credit(@Nullable MemberUri sender, int length) {
		if (sender != null) {
			this.addresses.onPacketReceived(sender, length);
		}
	}

	/**
	 * Handles a packet from a member's address that could not be decrypted. A dead member
	 * is marked as non-decryptable, because it is evidently running with another key. The
	 * packet is ignored if encryption is authenticated, so that an outsider cannot change
	 * a status.
	 */
	void receiveUnreadable(MemberUri uri) {
		if (this.transport.format().isAuthenticated()) {
			return;
		}
		Rumor known = this.table.get(uri);
		this.table.departed().restartRetention(uri);
		this.table.updateFlags(uri, (flags) -> flags.setNonDecryptableNanos(this.scheduler.nanoTime()));
		if (known != null && known.status() == MemberStatus.DEAD) {
			this.gossip.originate(uri, MemberStatus.NON_DECRYPTABLE, known.incarnation(), null,
					Evidence.own(Cause.UNREADABLE_DATAGRAM));
		}
	}

	/** Processes a received message. Does nothing unless the protocol is running. */
	public void receive(Message message) {
		if (!this.runState.enter() || this.pauseRecovery.isDraining()
				|| this.clusterFilter.isFromAnotherCluster(message)) {
			return;
		}
		if (!this.table.isSelf(message.sender())) {
			this.health.onPacketReceived();
		}
		this.duplicates.inspect(message);
		Evidence evidence = Evidence.reported(Cause.RUMOR, message.sender());
		for (Rumor rumor : message.rumors()) {
			this.gossip.receive(rumor,
					isOwnLeave(rumor, message) ? Evidence.reported(Cause.LEAVE, message.sender()) : evidence);
		}
		this.dispatcher.dispatch(message);
	}

	/**
	 * Returns whether the rumor announces the sender's own graceful leave. All other
	 * rumors in a LEAVE message are ordinary gossip.
	 */
	private static boolean isOwnLeave(Rumor rumor, Message message) {
		return message instanceof Message.Leave && rumor.status() == MemberStatus.LEFT
				&& rumor.uri().equals(message.sender());
	}

}
