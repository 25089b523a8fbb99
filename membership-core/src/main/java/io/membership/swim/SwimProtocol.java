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
 * One node's side of the protocol: the SWIM failure detector with suspicion (Das, Gupta
 * and Motivala, 2002), dissemination by piggyback and anti-entropy, as the reference
 * speaks it. Reads like a table of contents; each chapter is one of the {@code Parts}.
 * <p>
 * A state machine that is owned by one thread. Datagrams, timers and wishes of the
 * application are calls; everything it does goes through its {@link Environment}.
 */
public final class SwimProtocol {

	/** The result of probes that a node cannot make because it does not run. */
	public static final ProbeResult NOT_RUNNING = OneShotPinger.NOT_RUNNING;

	private final Parts parts;

	private MembershipOptions options;

	/**
	 * Creates a protocol that has not begun.
	 * @param environment the world
	 * @param options the options to begin with
	 * @param self this node's advertised URI
	 * @param overlay creates the protocol of publications
	 */
	public SwimProtocol(Environment environment, MembershipOptions options, MemberUri self,
			Function<Underlay, Underlay.Overlay> overlay) {
		this.options = options;
		this.parts = new Parts(environment, this::options, self, overlay, this::reconsiderAbilities);
	}

	/**
	 * Takes in what this node knew of others before it begins, so that nobody else needs
	 * to be told of it.
	 * @param members the others
	 */
	public void remember(Collection<Rumor> members) {
		for (Rumor member : members) {
			this.parts.table().adopt(member, Evidence.own(Cause.STARTED));
			this.parts.addresses().trust(member.uri());
		}
	}

	/**
	 * Appears in the mesh: answers others, but asks nobody yet.
	 * @param incarnation the lowest incarnation to begin with, 1 for the first time
	 * @param payload what this node says about itself
	 */
	public void appear(long incarnation, Payload payload) {
		this.parts.lifelines().begin();
		this.parts.publications().begin();
		this.parts.self().appear(incarnation, payload);
		this.parts.runState().start();
	}

	/** Begins with the protocol periods, now, after it has appeared. */
	public void begin() {
		this.parts.detector().begin();
		this.parts.views().begin();
		this.parts.dissemination().begin();
		this.parts.forgetting().begin();
	}

	/**
	 * Greets others now, and again for ever those of them that are not alive.
	 * @param seeds whom to greet
	 * @param broadcastPort the UDP port to broadcast to as well, or 0
	 */
	public void join(Collection<MemberUri> seeds, int broadcastPort) {
		this.parts.joining().join(seeds, broadcastPort);
	}

	/**
	 * Greets some of those whom this node knew before it stopped, now and again until it
	 * has found somebody.
	 * @param contacts whom it knew
	 */
	public void rejoin(Collection<MemberUri> contacts) {
		this.parts.joining().rejoin(contacts);
	}

	/**
	 * Pings somebody and does not wait for the answer.
	 * @param uri whom
	 */
	public void greet(MemberUri uri) {
		this.parts.pinger().contact(uri);
	}

	/**
	 * Tells all alive members that this node leaves, and falls silent. The protocol
	 * cannot be used any more.
	 */
	public void leave() {
		this.parts.runState().enter();
		this.parts.addresses().trustAll();
		this.parts.publications().leave();
		this.parts.departure().leave();
		this.parts.lifelines().leave();
		stop();
	}

	/** Falls silent without a word. The protocol cannot be used any more. */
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
	 * Appears under another URI. The old one stays a member until it fails a probe, which
	 * this node begins at once: maybe nobody else knows it.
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

	// Datagrams

	/**
	 * Returns where all that others say comes in.
	 * @return the inbox
	 */
	public Inbox inbox() {
		return this.parts.inbox();
	}

	/**
	 * Takes in that a datagram from a member's address could not be read. That means
	 * something only if the member is dead, and datagrams are not authenticated: it
	 * lives, with another key.
	 * @param uri the member
	 */
	public void receiveUnreadable(MemberUri uri) {
		this.parts.inbox().receiveUnreadable(uri);
	}

	/**
	 * Returns for whom only a message is, so that it can be bound to its recipient. A
	 * seed may use another URI than the one by which it is greeted, and one that is gone
	 * may come back under another.
	 * @param to to whom the message is sent
	 * @param message the message
	 * @return the same, or {@code null} if whoever is there may read it
	 */
	public @Nullable MemberUri recipient(MemberUri to, Message message) {
		Rumor known = this.parts.table().get(to);
		boolean greeted = message instanceof Message.Ping && known != null && known.isGone()
				&& this.parts.joining().isSeed(to);
		return (known != null && !greeted) ? to : null;
	}

	/**
	 * Takes in that messages to somebody could not be sent after all.
	 * @param to the recipient
	 * @param why the reason
	 */
	public void undeliverable(MemberUri to, SendResult why) {
		this.parts.probes().of(to).forEach((probe) -> probe.sent(why));
	}

	// Wishes of the application

	/**
	 * Adds a member without asking it, or revives one that left.
	 * @param uri the member
	 */
	public void addMember(MemberUri uri) {
		this.parts.runState().enter();
		this.parts.rumors().add(uri);
		this.parts.addresses().trust(uri);
	}

	/**
	 * Pings a URI once.
	 * @param uri whom
	 * @param whenDone receives the result, once
	 */
	public void probe(MemberUri uri, Consumer<ProbeResult> whenDone) {
		this.parts.pinger().pingTrusted(uri, whenDone);
	}

	/**
	 * Pings somebody once, who has a protocol period to answer. Silence means nothing.
	 * @param uri whom
	 * @param via the same, or a member that passes it on
	 * @param whenAnswered called at most once
	 */
	public void call(MemberUri uri, MemberUri via, Runnable whenAnswered) {
		this.parts.pinger().pingVia(uri, via, whenAnswered);
	}

	/**
	 * Returns the seeds if none of them is alive.
	 * @return the seeds, or nothing
	 */
	public List<MemberUri> lostSeeds() {
		return this.parts.joining().lost();
	}

	/**
	 * Probes a member now, because somebody has a reason to doubt it.
	 * @param uri the member
	 */
	public void doubt(MemberUri uri) {
		if (this.parts.runState().enter()) {
			this.parts.detector().doubt(uri);
		}
	}

	/**
	 * Asks a member what it sees differently.
	 * @param uri whom
	 * @param whenDone receives what differs, once, or nothing if the member does not tell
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
	 * Returns who compares views, and whether it agrees with this node.
	 * @return whether they agree, by member
	 */
	public Map<MemberUri, Boolean> agreement() {
		return this.parts.divergence().all();
	}

	/**
	 * Greets whoever listens on a port of the networks around.
	 * @param port the UDP port
	 * @return to how many networks the greeting went
	 */
	public int broadcast(int port) {
		return this.parts.pinger().broadcast(port);
	}

	/**
	 * Changes entries of this node's payload.
	 * @param changes the new values by name, where {@code null} removes an entry
	 * @throws InvalidPayloadException if a value cannot be encoded or the payload would
	 * be too large; nothing is changed then
	 */
	public void setPayload(Map<String, ? extends @Nullable Object> changes) {
		this.parts.self().set(changes);
	}

	/**
	 * Takes in that datagrams are encrypted in another way.
	 * @throws InvalidPayloadException if this node's payload would not fit any more
	 */
	public void encryptionChanged() {
		this.parts.self().checkFits(payload());
		reconsiderAbilities();
	}

	/**
	 * Returns the protocol of publications.
	 * @return what was created with this one
	 */
	public Underlay.Overlay overlay() {
		return this.parts.publications();
	}

	/**
	 * Announces in the name of a member that it left.
	 * @param uri the member
	 * @return whether there was such a member other than this node that had not left
	 */
	public boolean markLeft(MemberUri uri) {
		return this.parts.departure().markLeft(uri);
	}

	/**
	 * Forgets a member; this node itself stays.
	 * @param uri the member
	 */
	public void removeMember(MemberUri uri) {
		this.parts.rumors().forget(uri, Evidence.own(Cause.REQUESTED));
		this.parts.table().gone().forget(uri);
	}

	/**
	 * Restricts the members.
	 * @param uris the allowed ones; empty: all
	 */
	public void setAllowedMembers(Collection<MemberUri> uris) {
		this.parts.rumors().allow(uris);
		this.parts.detector().allowedMembersChanged();
		reconsiderAbilities();
	}

	/** Ends what this node cannot do any more, and tells the others. */
	private void reconsiderAbilities() {
		if (this.parts.runState().isRunning()) {
			if (!this.parts.abilities().has(Ability.VIEW_DIGEST)) {
				this.parts.views().breakOff();
			}
			this.parts.self().refresh();
		}
	}

	/**
	 * Changes the options, with effect from the next step.
	 * @param options the new options
	 * @throws InvalidOptionException if this node's payload would not fit any more
	 */
	public void setOptions(MembershipOptions options) {
		MembershipOptions before = this.options;
		this.options = options;
		try {
			this.parts.self().checkFits(payload());
		}
		catch (InvalidPayloadException ex) {
			this.options = before;
			throw new InvalidOptionException("maxPacketSize", options.maxPacketSize(), "use more: " + ex.getMessage());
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
	 * Returns the options in use.
	 * @return the options
	 */
	public MembershipOptions options() {
		return this.options;
	}

	/**
	 * Returns this node's payload.
	 * @return the payload
	 */
	public Payload payload() {
		return this.parts.self().payload();
	}

	/**
	 * Returns what this node tells of itself beyond the reference.
	 * @return the supplement of rumors about itself
	 */
	public Supplement supplement() {
		return this.parts.abilities().ownSupplement();
	}

	/**
	 * Returns how the protocol is doing.
	 * @return the state at this moment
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
