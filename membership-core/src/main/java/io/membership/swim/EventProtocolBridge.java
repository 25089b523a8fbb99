package io.membership.swim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.packet.WireFormat;
import io.membership.support.RandomOrderIterator;
import io.membership.swim.gossip.AmplificationLimiter;
import io.membership.swim.gossip.PacketBuilder;
import io.membership.swim.gossip.RumorDisseminator;
import io.membership.swim.probe.EventReplayProtection;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.FinishingMembers;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.ProtocolEnvironment;
import io.membership.swim.state.ProtocolRunState;

/**
 * Connects the membership protocol to the event protocol, which broadcasts the events
 * that applications publish. This class gives the event protocol access to the member
 * list, the transport and the clock. The membership protocol calls the event protocol
 * through {@link EventProtocol}.
 */
public final class EventProtocolBridge {

	private final ProtocolEnvironment environment;

	private final Supplier<MembershipOptions> options;

	private final PauseAwareClock clock;

	private final MemberTable table;

	private final FinishingMembers finishing;

	private final CapabilityNegotiator capabilities;

	private final AmplificationLimiter limiter;

	private final ProtocolRunState runState;

	private final RumorDisseminator disseminator;

	private final EventReplayProtection replayProtection;

	EventProtocolBridge(ProtocolEnvironment environment, Supplier<MembershipOptions> options, PauseAwareClock clock,
			MemberTable table, FinishingMembers finishing, CapabilityNegotiator capabilities,
			AmplificationLimiter limiter, ProtocolRunState runState, RumorDisseminator disseminator,
			EventReplayProtection replayProtection) {
		this.environment = environment;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.finishing = finishing;
		this.capabilities = capabilities;
		this.limiter = limiter;
		this.runState = runState;
		this.disseminator = disseminator;
		this.replayProtection = replayProtection;
	}

	/**
	 * Prepares the membership protocol for a call from the application, and returns
	 * whether the protocol is running. Call this method first when handling such a call.
	 * <p>
	 * The process may have been paused since the protocol last ran. This method detects
	 * such a pause and starts the recovery, so that the caller does not act on outdated
	 * state.
	 */
	public boolean checkRunning() {
		return this.runState.tickIfRunning();
	}

	public ProtocolEnvironment environment() {
		return this.environment;
	}

	public MembershipOptions currentOptions() {
		return this.options.get();
	}

	public PauseAwareClock clock() {
		return this.clock;
	}

	public EventReplayProtection replayProtection() {
		return this.replayProtection;
	}

	/** Returns this node's own member state. */
	public Rumor self() {
		return this.table.self();
	}

	public long bootId() {
		return this.capabilities.bootId();
	}

	public int aliveCount() {
		return this.table.aliveCount();
	}

	public boolean isMember(MemberUri uri) {
		return this.table.get(uri) != null;
	}

	/** Returns whether a member has left, or is not listed. */
	public boolean hasLeft(MemberUri uri) {
		Rumor member = this.table.get(uri);
		return member == null || member.status() == MemberStatus.LEFT;
	}

	public boolean isAllowed(MemberUri uri) {
		return this.table.isAllowed(uri);
	}

	/** Returns whether both this node and the member support published events. */
	public boolean supportsEvents(MemberUri member) {
		return this.capabilities.isSupportedBy(member, Capability.PUBLICATIONS);
	}

	/**
	 * Returns whether this node can receive events over TCP, and the member can send
	 * them.
	 */
	public boolean supportsEventConnections(MemberUri member) {
		return this.capabilities.has(Capability.EVENT_CONNECTIONS) && supportsEvents(member);
	}

	/**
	 * Returns whether a live member may support published events, although its gossiped
	 * state does not say so. Tarantool nodes relay a state without the capabilities.
	 */
	public boolean hasUnannouncedRecipient() {
		return this.table.all()
			.filter((member) -> !member.isGone() && !this.table.isSelf(member.uri())
					&& !Capability.PUBLICATIONS.isIn(member.extensionFields().capabilities()))
			.mapToInt((member) -> this.table.capabilities(member.uri()))
			.anyMatch((known) -> known == RumorExtensionFields.UNKNOWN || Capability.PUBLICATIONS.isIn(known));
	}

	/**
	 * Selects random members to send events to. A selected member is alive, suspect or
	 * finishing, and supports published events. This node is never selected.
	 * @param unknown an output parameter. If this node does not know yet whether an alive
	 * member supports published events, the method skips the member and adds it to this
	 * collection.
	 */
	public List<MemberUri> selectRecipients(int limit, Collection<MemberUri> unknown) {
		List<MemberUri> selected = new ArrayList<>();
		RandomOrderIterator<Rumor> members = this.table.sample();
		while (members.hasNext() && selected.size() < limit) {
			Rumor member = members.next();
			boolean isOther = !this.table.isSelf(member.uri());
			if (isOther && (!member.isGone() || this.finishing.contains(member.uri()))
					&& supportsEvents(member.uri())) {
				selected.add(member.uri());
			}
			else if (isOther && member.isAlive()
					&& this.table.capabilities(member.uri()) == RumorExtensionFields.UNKNOWN) {
				unknown.add(member.uri());
			}
		}
		return selected;
	}

	/**
	 * Returns whether a round of membership gossip is overdue. Membership gossip takes
	 * priority over published events.
	 */
	public boolean isGossipRoundDue() {
		return this.disseminator.isRoundDue();
	}

	/**
	 * Returns a builder for a packet that is small enough for every recipient.
	 */
	public <T> PacketBuilder<T> newPacketBuilder(List<MemberUri> recipients, Function<List<T>, Message> envelope) {
		MemberUri smallestMtuRecipient = recipients.stream()
			.min(Comparator
				.comparingInt((to) -> this.environment.maxUnfragmentedSize(to, this.options.get().maxPacketSize())))
			.orElse(this.table.selfUri());
		WireFormat format = this.environment.format();
		Message empty = envelope.apply(List.of());
		int size = format.sizeOf(empty);
		return new PacketBuilder<>(this.environment, this.options.get().maxPacketSize(), smallestMtuRecipient, empty,
				(item) -> format.sizeOf(envelope.apply(List.of(item))) - size);
	}

	public void send(List<MemberUri> recipients, Message message) {
		recipients.forEach((to) -> this.limiter.send(to, message));
	}

	/**
	 * The event protocol's callbacks, which the membership protocol invokes. There is no
	 * stop callback: the event protocol's timers are canceled when the membership
	 * protocol stops.
	 */
	public interface EventProtocol {

		/** Called when this node starts. */
		void start();

		/**
		 * Handles a message, and returns whether its type belongs to the event protocol.
		 */
		boolean receive(MemberUri sender, Message message);

		/**
		 * Asks a member for the published events that this node has missed. Called when
		 * the member has answered a {@linkplain EventReplayProtection#challenge
		 * challenge}. A challenge is a PING whose answer proves that the member's packets
		 * are not replays.
		 */
		void requestMissed(MemberUri member);

		/** Called just before this node leaves the cluster gracefully. */
		void leave();

	}

}
