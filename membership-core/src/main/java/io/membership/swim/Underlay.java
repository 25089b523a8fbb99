package io.membership.swim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.message.WireFormat;
import io.membership.support.Sample;

/**
 * The interface between the membership protocol and the protocol for published events,
 * which runs on top of it. It gives the event protocol access to the member list, the
 * transport and the clock. Calls in the other direction go through {@link Overlay}.
 */
public final class Underlay {

	private final Environment environment;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final RunState runState;

	private final Dissemination dissemination;

	private final Freshness freshness;

	Underlay(Environment environment, Supplier<MembershipOptions> options, Clock clock, MemberTable table,
			Abilities abilities, AddressValidation addresses, RunState runState, Dissemination dissemination,
			Freshness freshness) {
		this.environment = environment;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.runState = runState;
		this.dissemination = dissemination;
		this.freshness = freshness;
	}

	/**
	 * Checks for a pause before an application request is handled, and returns whether
	 * the protocol is running.
	 */
	public boolean enter() {
		return this.runState.enter();
	}

	public Environment environment() {
		return this.environment;
	}

	public MembershipOptions settings() {
		return this.options.get();
	}

	public Clock clock() {
		return this.clock;
	}

	public Freshness freshness() {
		return this.freshness;
	}

	/** Returns this node's own member state. */
	public Rumor self() {
		return this.table.self();
	}

	public long bootId() {
		return this.abilities.bootId();
	}

	public int alive() {
		return this.table.alive();
	}

	public boolean isMember(MemberUri uri) {
		return this.table.get(uri) != null;
	}

	public boolean isAllowed(MemberUri uri) {
		return this.table.isAllowed(uri);
	}

	/** Returns whether both this node and the member support published events. */
	public boolean takesPart(MemberUri member) {
		return this.abilities.can(member, Ability.PUBLICATIONS);
	}

	/**
	 * Selects random other members that support published events and are alive or
	 * suspect.
	 * @param unknown collects the alive members that were skipped because their
	 * capabilities are unknown
	 */
	public List<MemberUri> drawRecipients(int most, Collection<MemberUri> unknown) {
		List<MemberUri> drawn = new ArrayList<>();
		Sample<Rumor> members = this.table.sample();
		while (members.hasNext() && drawn.size() < most) {
			Rumor member = members.next();
			boolean isOther = !this.table.isSelf(member.uri());
			if (isOther && !member.isGone() && takesPart(member.uri())) {
				drawn.add(member.uri());
			}
			else if (isOther && member.isAlive() && this.table.abilities(member.uri()) == Supplement.UNKNOWN) {
				unknown.add(member.uri());
			}
		}
		return drawn;
	}

	/** Returns whether membership gossip is overdue. It takes priority over events. */
	public boolean areRumorsDue() {
		return this.dissemination.isDue();
	}

	/**
	 * Returns a packet builder whose size limit is the smallest among the recipients.
	 */
	public <T> Parcel<T> parcel(List<MemberUri> recipients, Function<List<T>, Message> envelope) {
		MemberUri narrowest = recipients.stream()
			.min(Comparator.comparingInt((to) -> this.environment.inOnePiece(to, this.options.get().maxPacketSize())))
			.orElse(this.table.selfUri());
		WireFormat format = this.environment.format();
		Message empty = envelope.apply(List.of());
		int size = format.sizeOf(empty);
		return new Parcel<>(this.environment, this.options.get().maxPacketSize(), narrowest, empty,
				(item) -> format.sizeOf(envelope.apply(List.of(item))) - size);
	}

	public void send(List<MemberUri> recipients, Message message) {
		recipients.forEach((to) -> this.addresses.send(to, message));
	}

	/**
	 * The protocol for published events, as the membership protocol sees it. Its timers
	 * are canceled when the membership protocol stops.
	 */
	public interface Overlay {

		/** Called when this node starts. */
		void begin();

		/** Handles a message, and returns whether its type belongs to this protocol. */
		boolean receive(MemberUri sender, Message message);

		/**
		 * Requests missed events from a member that has just answered a
		 * {@linkplain Freshness#challenge challenge}.
		 */
		void askForMissed(MemberUri member);

		/** Called just before this node leaves the cluster gracefully. */
		void leave();

	}

}
