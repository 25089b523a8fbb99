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
 * All that the protocol of publications, which runs on top of membership, sees of it:
 * members, a way to them, and time. {@link Overlay} is all that membership sees of that.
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

	/** Lets a wish of the application pass the clock; returns whether this node runs. */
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

	/** Returns what this node knows of itself. */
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

	/** Whether this node and a member both understand publications. */
	public boolean takesPart(MemberUri member) {
		return this.abilities.can(member, Ability.PUBLICATIONS);
	}

	/**
	 * Draws others that take part, and are not known to be gone.
	 * @param unknown takes those who were passed over because nobody told what they
	 * understand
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

	/** Whether rumors are late, which go first. */
	public boolean areRumorsDue() {
		return this.dissemination.isDue();
	}

	/** Begins a datagram for the narrowest of the ways to some members. */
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
	 * The protocol on top, {@code Publications}. Its timers end with those of membership.
	 */
	public interface Overlay {

		/** This node appears in the mesh. */
		void begin();

		/** Takes in a message, and returns whether it is of a kind that this knows. */
		boolean receive(MemberUri sender, Message message);

		/** A member has answered its {@linkplain Freshness#challenge challenge}. */
		void askForMissed(MemberUri member);

		/** This node is about to say goodbye. */
		void leave();

	}

}
