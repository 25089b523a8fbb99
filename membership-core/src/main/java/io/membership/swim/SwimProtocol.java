package io.membership.swim;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.InvalidOptionException;
import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.ViewDifference;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * The SWIM protocol for one node: failure detection with suspicion (Das, Gupta and
 * Motivala, 2002), piggybacked gossip and anti-entropy. It is wire-compatible with
 * Tarantool's {@code membership} module. Applications use
 * {@link io.membership.Membership} rather than this class.
 * <p>
 * This class is a single-threaded state machine. Received packets, timers and application
 * requests arrive as method calls, and all output goes through the {@link Environment}.
 * The owner calls {@link #appear}, {@link #begin} and {@link #join} in this order, and
 * finally {@link #leave} or {@link #stop}.
 */
public final class SwimProtocol {

	/** The result of a probe that was requested while the protocol was not running. */
	public static final ProbeResult NOT_RUNNING = OneShotPinger.NOT_RUNNING;

	private final Parts parts;

	private MembershipOptions options;

	/**
	 * Creates a protocol instance without starting it.
	 * @param environment provides time, the transport, address resolution and event
	 * delivery
	 * @param options the initial options
	 * @param self this node's advertised URI
	 * @param overlay creates the protocol for published events
	 */
	public SwimProtocol(Environment environment, MembershipOptions options, MemberUri self,
			Function<Underlay, Underlay.Overlay> overlay) {
		this.options = options;
		this.parts = new Parts(environment, this::options, self, overlay, this::reconsiderAbilities);
	}

	/**
	 * Preloads the member list before the protocol starts. The members are not gossiped,
	 * and their addresses count as validated.
	 * @param members the states of the other members
	 */
	public void remember(Collection<Rumor> members) {
		for (Rumor member : members) {
			this.parts.table().adopt(member, Evidence.own(Cause.STARTED));
			this.parts.addresses().trust(member.uri());
		}
	}

	/**
	 * Adds this node to its own member list and starts answering messages. Probing starts
	 * with {@link #begin()}.
	 * @param incarnation the minimum initial incarnation, which is 1 on the first start
	 * @param payload this node's metadata
	 */
	public void appear(long incarnation, Payload payload) {
		this.parts.lifelines().begin();
		this.parts.publications().begin();
		this.parts.self().appear(incarnation, payload);
		this.parts.runState().start();
	}

	/**
	 * Starts probing, gossip, anti-entropy and reaping. Call this after {@link #appear}.
	 */
	public void begin() {
		this.parts.detector().begin();
		this.parts.views().begin();
		this.parts.dissemination().begin();
		this.parts.forgetting().begin();
	}

	/**
	 * Contacts the seeds now, and keeps retrying any seed that is not alive.
	 * @param seeds the addresses to contact
	 * @param broadcastPort a UDP port to broadcast to as well, or 0 for none
	 */
	public void join(Collection<MemberUri> seeds, int broadcastPort) {
		this.parts.joining().join(seeds, broadcastPort);
	}

	/**
	 * Contacts a sample of the members that this node knew before it restarted. It
	 * retries for several rounds, and after that for as long as this node is alone.
	 * @param contacts the previously known members
	 */
	public void rejoin(Collection<MemberUri> contacts) {
		this.parts.joining().rejoin(contacts);
	}

	/**
	 * Pings an address and ignores the result.
	 * @param uri the address to ping
	 */
	public void greet(MemberUri uri) {
		this.parts.pinger().contact(uri);
	}

	/**
	 * Leaves the cluster gracefully: notifies the other members and then stops. This
	 * instance cannot be used afterward.
	 */
	public void leave() {
		this.parts.runState().enter();
		this.parts.addresses().trustAll();
		this.parts.publications().leave();
		this.parts.departure().leave();
		this.parts.lifelines().leave();
		stop();
	}

	/** Stops without notifying other members. This instance cannot be used afterward. */
	public void stop() {
		this.parts.runState().stop();
		this.parts.clock().stop();
		this.parts.lifelines().stop();
		this.parts.verifier().stop();
		this.parts.finalPings().stop();
		this.parts.views().breakOff();
		this.parts.addresses().stop();
		this.parts.relay().stop();
		this.parts.probes().abandon();
	}

	/**
	 * Changes this node's advertised URI. The old URI remains a member until it fails a
	 * probe. With extensions, this node starts that probe immediately, because no other
	 * member may know the old URI.
	 * @param uri the new URI
	 */
	public void moveTo(MemberUri uri) {
		if (!this.parts.runState().enter() || this.parts.table().isSelf(uri)) {
			return;
		}
		MemberUri before = this.parts.table().selfUri();
		Payload payload = this.parts.self().payload();
		Rumor known = this.parts.table().opinionOf(uri);
		this.parts.table().renameSelf(uri);
		this.parts.self().appear((known != null) ? known.incarnation() + 1 : 1, payload);
		this.parts.lifelines().begin();
		begin();
		if (!this.parts.table().isReference()) {
			this.parts.detector().probe(Probe.Reason.HASTE, before);
		}
	}

	// Packets

	/**
	 * Returns the entry point for received messages.
	 * @return the message receiver
	 */
	public Inbox inbox() {
		return this.parts.inbox();
	}

	/**
	 * Reports that a packet from a member's address could not be decrypted. If the member
	 * is dead and encryption is not authenticated, the member is marked as
	 * non-decryptable, because it is evidently running with another key.
	 * @param uri the member
	 */
	public void receiveUnreadable(MemberUri uri) {
		this.parts.inbox().receiveUnreadable(uri);
	}

	/**
	 * Returns the member to which a message should be bound, so that only that member
	 * accepts it. Messages to non-members and PINGs to seeds that are dead or have left
	 * are not bound, because the process at that address may advertise a different URI.
	 * @param to the destination address
	 * @param message the message
	 * @return {@code to}, or {@code null} if any process at that address may read the
	 * message
	 */
	public @Nullable MemberUri recipient(MemberUri to, Message message) {
		Rumor known = this.parts.table().get(to);
		boolean greeted = message instanceof Message.Ping && known != null && known.isGone()
				&& this.parts.joining().isSeed(to);
		return (known != null && !greeted) ? to : null;
	}

	/**
	 * Reports that queued messages could not be sent, for example because name resolution
	 * failed.
	 * @param to the recipient
	 * @param why the reason for the failure
	 */
	public void undeliverable(MemberUri to, SendResult why) {
		this.parts.probes().of(to).forEach((probe) -> probe.sent(why));
	}

	// Application requests

	/**
	 * Adds a member without probing it first, or revives a member that has left.
	 * @param uri the member
	 */
	public void addMember(MemberUri uri) {
		this.parts.runState().enter();
		this.parts.rumors().add(uri);
		this.parts.addresses().trust(uri);
	}

	/**
	 * Pings an address once.
	 * @param uri the address to ping
	 * @param whenDone called exactly once with the result
	 */
	public void probe(MemberUri uri, Consumer<ProbeResult> whenDone) {
		this.parts.pinger().pingTrusted(uri, whenDone);
	}

	/**
	 * Pings a member once and waits one protocol period for the ACK. A missing ACK starts
	 * no suspicion.
	 * @param uri the member to ping
	 * @param via the member itself, or another member that forwards the ping
	 * @param whenAnswered called once if the member answers
	 */
	public void call(MemberUri uri, MemberUri via, Runnable whenAnswered) {
		this.parts.pinger().pingVia(uri, via, whenAnswered);
	}

	/**
	 * Returns the seeds if none of them is alive.
	 * @return the seeds, or an empty list if a seed is alive
	 */
	public List<MemberUri> lostSeeds() {
		return this.parts.joining().lost();
	}

	/**
	 * Probes a member immediately, for example because a call to it failed.
	 * @param uri the member
	 */
	public void doubt(MemberUri uri) {
		if (this.parts.runState().enter()) {
			this.parts.detector().doubt(uri);
		}
	}

	/**
	 * Compares this node's member list with that of another member.
	 * @param uri the other member
	 * @param whenDone called exactly once with the differences, or with an empty optional
	 * if the member does not answer or does not support the comparison
	 */
	public void compareWith(MemberUri uri, Consumer<Optional<List<ViewDifference>>> whenDone) {
		if (!this.parts.runState().enter()) {
			whenDone.accept(Optional.empty());
		}
		else if (this.parts.divergence().ask(uri, whenDone)) {
			this.parts.pinger()
				.ping(uri, (result) -> this.parts.divergence()
					.probed(uri, result instanceof ProbeResult.Alive && this.parts.views().isAgreed()));
		}
	}

	/**
	 * Returns whether each member's list matches this node's. Only members that have
	 * answered a probe and support digests are included.
	 * @return for each such member, whether the member lists match
	 */
	public Map<MemberUri, Boolean> agreement() {
		return this.parts.divergence().all();
	}

	/**
	 * Broadcasts a ping on every local network to discover members.
	 * @param port the UDP port
	 * @return the number of networks to which the ping was sent
	 */
	public int broadcast(int port) {
		return this.parts.pinger().broadcast(port);
	}

	/**
	 * Changes entries of this node's payload (its metadata).
	 * @param changes the new values by key, where {@code null} removes an entry
	 * @throws InvalidPayloadException if a value cannot be encoded or the payload would
	 * be too large, in which case nothing is changed
	 */
	public void setPayload(Map<String, ? extends @Nullable Object> changes) {
		this.parts.self().set(changes);
	}

	/**
	 * Reports that the encryption settings have changed.
	 * @throws InvalidPayloadException if this node's payload no longer fits in a packet
	 */
	public void encryptionChanged() {
		this.parts.self().checkFits(payload());
		reconsiderAbilities();
	}

	/**
	 * Returns the protocol for published events.
	 * @return the instance that the constructor's {@code overlay} function created
	 */
	public Underlay.Overlay overlay() {
		return this.parts.publications();
	}

	/**
	 * Announces on behalf of another member that it has left.
	 * @param uri the member
	 * @return {@code false} if the member is unknown, has already left, or is this node
	 */
	public boolean markLeft(MemberUri uri) {
		return this.parts.departure().markLeft(uri);
	}

	/**
	 * Removes a member from the member list, along with any tombstone. This node cannot
	 * remove itself.
	 * @param uri the member
	 */
	public void removeMember(MemberUri uri) {
		this.parts.rumors().forget(uri, Evidence.own(Cause.REQUESTED));
		this.parts.table().gone().forget(uri);
	}

	/**
	 * Restricts membership to the given URIs.
	 * @param uris the allowed members, or an empty collection to allow all
	 */
	public void setAllowedMembers(Collection<MemberUri> uris) {
		this.parts.rumors().allow(uris);
		this.parts.detector().allowedMembersChanged();
		reconsiderAbilities();
	}

	/**
	 * Stops the features that this node no longer supports, and gossips its current
	 * capabilities.
	 */
	private void reconsiderAbilities() {
		if (this.parts.runState().isRunning()) {
			if (!this.parts.abilities().has(Ability.VIEW_DIGEST)) {
				this.parts.views().breakOff();
			}
			this.parts.self().refresh();
		}
	}

	/**
	 * Changes the options. They take effect from the next protocol step.
	 * @param options the new options
	 * @throws InvalidOptionException if this node's payload would no longer fit in a
	 * packet
	 */
	public void setOptions(MembershipOptions options) {
		MembershipOptions before = this.options;
		this.options = options;
		try {
			this.parts.self().checkFits(payload());
		}
		catch (InvalidPayloadException ex) {
			this.options = before;
			throw new InvalidOptionException("maxPacketSize", options.maxPacketSize(),
					"use a larger value: " + ex.getMessage());
		}
		if (this.parts.table().isReference()) {
			this.parts.table().forgetSupplements();
			this.parts.dissemination().forgetSupplements();
		}
		this.parts.table().suspicions().forEach(Suspicion::setTimer);
		if (this.parts.runState().isRunning()) {
			this.parts.lifelines().begin();
		}
		this.parts.admission().reconsider();
		reconsiderAbilities();
		this.parts.dissemination().wake();
		this.parts.forgetting().begin();
	}

	/**
	 * Returns the current options.
	 * @return the options
	 */
	public MembershipOptions options() {
		return this.options;
	}

	/**
	 * Returns this node's payload (its metadata).
	 * @return the payload
	 */
	public Payload payload() {
		return this.parts.self().payload();
	}

	/**
	 * Returns the extension data, such as capabilities and boot id, that this node adds
	 * to rumors about itself.
	 * @return the extension data
	 */
	public Supplement supplement() {
		return this.parts.abilities().ownSupplement();
	}

	/**
	 * Returns a snapshot of the protocol's state.
	 * @return the current state
	 */
	public ProtocolState state() {
		return new ProtocolState(this.parts.detector().periodBegunNanos(), this.parts.detector().periodNanos(),
				this.parts.dissemination().size(), this.parts.table().gone().tombstones(),
				this.parts.duplicates().hasTwin(), this.parts.isolation().isFound(),
				this.parts.isolation().answeredNanos());
	}

	/** Returns the protocol's components, for tests. */
	Parts parts() {
		return this.parts;
	}

}
