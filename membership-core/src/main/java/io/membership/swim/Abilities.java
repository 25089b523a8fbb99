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
 * What this node and its peers tell each other of what they understand beyond the
 * reference. A member announces its abilities in rumors about itself, which is a hint
 * only, because it may have been replaced; a direct exchange confirms or clears it.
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

	/** Returns the number that tells this process from others with the same URI. */
	long bootId() {
		return this.bootId;
	}

	/** Returns what this node announces: what it has switched on. */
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
	 * Whether this node has switched an ability on. A view that is restricted is equal to
	 * no other's, so there is no use in comparing it.
	 */
	boolean has(Ability ability) {
		return ability.isAllowedBy(this.options.get()) && switch (ability) {
			case VIEW_DIGEST -> !this.table.isRestricted() && !this.refusesTheLiving;
			case LIFELINES -> this.acceptsLifelines;
			default -> true;
		};
	}

	/** Notes whether others can connect to this node. */
	void acceptsLifelines(boolean accepts) {
		this.acceptsLifelines = accepts;
	}

	/** Notes whether this node has no room for somebody, see {@code Admission}. */
	void refusesTheLiving(boolean refuses) {
		this.refusesTheLiving = refuses;
	}

	/** Returns the digest of this node's view, {@code null} if it has none to compare. */
	@Nullable Long digest() {
		return has(Ability.VIEW_DIGEST) ? this.table.digest() : null;
	}

	/** Whether this node tells who accuses a suspect. */
	boolean tellAccusers() {
		MembershipOptions current = this.options.get();
		return current.uses(MembershipExtension.DYNAMIC_SUSPICION) || current.uses(MembershipExtension.REFUSAL_PROBE);
	}

	/** Returns what this node adds to rumors about itself. */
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
	 * Returns a rumor as it counts here: without extensions as the reference hears it.
	 */
	Rumor understood(Rumor rumor) {
		return this.table.isReference() ? rumor.with(Supplement.NONE) : rumor;
	}

	/**
	 * Whether this node and a member both have an ability, as far as this node knows.
	 */
	boolean can(MemberUri member, Ability ability) {
		return has(ability) && ability.isIn(this.table.abilities(member));
	}

	/** Whether a member understands anything beyond the reference, if that is known. */
	boolean isCapable(MemberUri member) {
		return this.table.abilities(member) > 0;
	}

	/**
	 * Whether the current incarnation of a member is known to be a Java member with
	 * extensions.
	 * <p>
	 * Announced abilities do not prove that, because they are inherited and passed on
	 * after a Tarantool node has taken over the URI. A boot id does, if it arrived with
	 * the current incarnation. For a member without a boot id the last direct exchange
	 * decides. A node that does not use boot ids itself has to rely on the announcement.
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
	 * Whether this node identifies processes by boot ids, and expects that of its peers.
	 */
	boolean usesBootIds() {
		return this.options.get().uses(MembershipExtension.IDENTITY);
	}

	/** Returns the data of a PING of this node, with its introduction. */
	ProbeData introduce(ProbeData ping) {
		return saysItsMesh() ? with(ProbeData.SOURCE_INTRODUCTION, ping) : ping;
	}

	/** Who has a name for its mesh says it, whatever else is switched off. */
	boolean saysItsMesh() {
		return ownAbilities() != 0 || this.transport.cluster() != 0;
	}

	/** Returns the data of an answer, with an introduction for one who understands it. */
	ProbeData answer(ProbeData ping) {
		ProbeData answer = ping.answered(this.scheduler.nowMicros());
		boolean understood = Introduction.ofSource(ping) != null;
		return (understood && ownAbilities() != 0) ? with(ProbeData.TARGET_INTRODUCTION, answer) : answer;
	}

	private ProbeData with(String key, ProbeData data) {
		return data.with(key, new Introduction(ownAbilities(), digest(), this.transport.cluster()).toValue());
	}

	/**
	 * Learns of the source of a PING.
	 * @return the digest of its view, if it tells one
	 */
	@Nullable Long learnOfSource(ProbeData ping) {
		Introduction introduction = Introduction.ofSource(ping);
		return (introduction != null) ? learn(ping.source(), introduction) : null;
	}

	/**
	 * The same of the target of a probe of this node, which answered. Who was introduced
	 * to and says nothing of itself is as the reference is.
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
	 * An exchange that only confirms an announcement is not recorded, which saves memory,
	 * unless {@link #hasExtensions} depends on it because the member has no boot id.
	 */
	private int recordedAbilities(MemberUri member) {
		Rumor known = this.table.get(member);
		boolean needsExchange = usesBootIds() && known != null && known.bootId() == Supplement.UNKNOWN;
		return needsExchange ? this.table.contact(member).abilities() : this.table.abilities(member);
	}

}
