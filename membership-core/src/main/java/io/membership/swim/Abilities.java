package io.membership.swim;

import java.util.Objects;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Introduction;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * Negotiates which protocol extensions this node and its peers support. A member
 * announces its capabilities in rumors about itself. An announcement is only a hint,
 * because another process may have taken over the URI. A direct PING or ACK confirms or
 * clears the hint.
 */
final class Abilities {

	private static final Introduction REFERENCE = new Introduction(0, null, 0);

	private final Scheduler scheduler;

	private final Transport transport;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final long bootId;

	private boolean acceptsLifelines;

	private boolean refusesTheLiving;

	Abilities(Scheduler scheduler, Transport transport, AddressResolver resolver, Supplier<MembershipOptions> options,
			MemberTable table) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.resolver = resolver;
		this.options = options;
		this.table = table;
		this.bootId = scheduler.random().nextLong(1, Supplement.MAX_BOOT_ID + 1);
	}

	/**
	 * Returns the random number that distinguishes this process from other processes with
	 * the same URI.
	 */
	long bootId() {
		return this.bootId;
	}

	/** Returns the bit set of the capabilities that this node has enabled. */
	int ownAbilities() {
		int abilities = 0;
		for (Ability ability : Ability.values()) {
			if (has(ability)) {
				abilities |= ability.bit();
			}
		}
		return abilities;
	}

	/**
	 * Returns whether this node has enabled a capability. Digests are disabled while the
	 * member list is restricted or full, because such a list never equals the list of
	 * another member.
	 */
	boolean has(Ability ability) {
		return ability.isAllowedBy(this.options.get()) && switch (ability) {
			case VIEW_DIGEST -> !this.table.isRestricted() && !this.refusesTheLiving;
			case LIFELINES -> this.acceptsLifelines;
			default -> true;
		};
	}

	/**
	 * Records whether this node accepts lifelines (idle TCP connections for crash
	 * detection).
	 */
	void acceptsLifelines(boolean accepts) {
		this.acceptsLifelines = accepts;
	}

	/**
	 * Records whether this node rejects live members because its member list is full, see
	 * {@code Admission}.
	 */
	void refusesTheLiving(boolean refuses) {
		this.refusesTheLiving = refuses;
	}

	/**
	 * Returns the digest of the member list, or {@code null} if digests are disabled.
	 */
	@Nullable Long digest() {
		return has(Ability.VIEW_DIGEST) ? this.table.digest() : null;
	}

	/** Returns whether this node's SUSPECT rumors name the suspecting members. */
	boolean tellAccusers() {
		MembershipOptions current = this.options.get();
		return current.uses(MembershipExtension.DYNAMIC_SUSPICION) || current.uses(MembershipExtension.REFUSAL_PROBE);
	}

	/** Returns the extension fields that this node adds to rumors about itself. */
	Supplement ownSupplement() {
		if (this.table.isReference()) {
			return Supplement.NONE;
		}
		int abilities = ownAbilities();
		boolean identified = this.options.get().uses(MembershipExtension.IDENTITY);
		return Supplement
			.ofSelf((abilities != 0) ? abilities : Supplement.UNKNOWN, identified ? this.bootId : Supplement.UNKNOWN)
			.withKeys(this.transport.keys())
			.at(identified ? this.resolver.ownAddress() : 0);
	}

	/**
	 * Removes the extension fields from a rumor if this node runs in Tarantool mode.
	 */
	Rumor understood(Rumor rumor) {
		return this.table.isReference() ? rumor.with(Supplement.NONE) : rumor;
	}

	/**
	 * Returns whether both this node and a member are known to have a capability.
	 */
	boolean can(MemberUri member, Ability ability) {
		return has(ability) && ability.isIn(this.table.abilities(member));
	}

	/** Returns whether a member is known to have at least one capability. */
	boolean isCapable(MemberUri member) {
		return this.table.abilities(member) > 0;
	}

	/**
	 * Returns whether the current incarnation of a member is known to be a Java member
	 * with extensions.
	 * <p>
	 * Announced capabilities do not prove this, because members keep relaying them after
	 * a Tarantool node has taken over the URI. A boot id is proof if it arrived with the
	 * current incarnation. For a member without a boot id, the last direct exchange
	 * decides. A node that does not use boot ids has to rely on the announcement.
	 */
	boolean hasExtensions(MemberUri member) {
		if (this.table.isSelf(member)) {
			return !this.table.isReference();
		}
		Rumor known = this.table.get(member);
		if (known == null) {
			return this.table.gone().hadExtensions(member);
		}
		if (!usesBootIds()) {
			return isCapable(member);
		}
		return (known.bootId() != Supplement.UNKNOWN) ? !this.table.notes(member).isBootIdUntold()
				: this.table.contact(member).abilities() > 0;
	}

	/**
	 * Returns whether this node identifies processes by boot id, and expects its peers to
	 * do the same.
	 */
	boolean usesBootIds() {
		return this.options.get().uses(MembershipExtension.IDENTITY);
	}

	/**
	 * Adds this node's capabilities, digest and cluster tag to the data of an outgoing
	 * PING.
	 */
	ProbeData introduce(ProbeData ping) {
		return saysItsMesh() ? with(ProbeData.SOURCE_INTRODUCTION, ping) : ping;
	}

	/**
	 * Returns whether this node sends its cluster tag. A node with a cluster name always
	 * does, even if it has no capabilities.
	 */
	boolean saysItsMesh() {
		return ownAbilities() != 0 || this.transport.cluster() != 0;
	}

	/**
	 * Returns the data of the ACK for a PING. This node adds its own introduction only if
	 * the PING contained an introduction.
	 */
	ProbeData answer(ProbeData ping) {
		ProbeData ack = ping.answered(this.scheduler.nowMicros());
		boolean isIntroduced = Introduction.ofSource(ping) != null;
		return (isIntroduced && ownAbilities() != 0) ? with(ProbeData.TARGET_INTRODUCTION, ack) : ack;
	}

	private ProbeData with(String key, ProbeData data) {
		return data.with(key, new Introduction(ownAbilities(), digest(), this.transport.cluster()).toValue());
	}

	/**
	 * Records the capabilities of the source of a PING.
	 * @return the digest of the source's member list, or {@code null} if the PING has
	 * none
	 */
	@Nullable Long learnOfSource(ProbeData ping) {
		Introduction introduction = Introduction.ofSource(ping);
		return (introduction != null) ? learn(ping.source(), introduction) : null;
	}

	/**
	 * Records the capabilities of the member that answered a probe of this node. If the
	 * PING contained an introduction and the ACK adds none, the member has no
	 * capabilities.
	 * @return the digest of the target's member list, or {@code null} if the ACK has none
	 */
	@Nullable Long learnOfTarget(ProbeData ack) {
		MemberUri asked = ack.extra().containsKey(ProbeData.SOURCE_INTRODUCTION) ? ack.target() : null;
		return learn(asked, Objects.requireNonNullElse(Introduction.ofTarget(ack), REFERENCE));
	}

	private @Nullable Long learn(@Nullable MemberUri member, Introduction introduction) {
		if (member != null && !this.table.isSelf(member) && recordedAbilities(member) != introduction.abilities()) {
			this.table.learn(member, introduction.abilities());
		}
		return introduction.digest();
	}

	/**
	 * Returns the capabilities that are already stored for a member. To save memory, a
	 * direct exchange that only confirms an announcement is not stored. The exception is
	 * a member without a boot id, for which {@link #hasExtensions} needs the result of
	 * the exchange.
	 */
	private int recordedAbilities(MemberUri member) {
		Rumor known = this.table.get(member);
		boolean needsExchange = usesBootIds() && known != null && known.bootId() == Supplement.UNKNOWN;
		return needsExchange ? this.table.contact(member).abilities() : this.table.abilities(member);
	}

}
