package io.membership.swim.state;

import java.util.Objects;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.CapabilityAnnouncement;
import io.membership.message.Message.Capability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.RumorSupplement;
import org.jspecify.annotations.Nullable;

/**
 * Negotiates which protocol extensions this node and its peers support. A member
 * announces its capabilities in rumors about itself. An announcement is only a hint,
 * because another process may have taken over the URI. A direct PING or ACK confirms or
 * clears the hint.
 */
public final class Capabilities {

	private static final CapabilityAnnouncement NO_CAPABILITIES = new CapabilityAnnouncement(0, null, 0);

	private final Scheduler scheduler;

	private final Transport transport;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final long bootId;

	private boolean acceptsLifelines;

	private boolean rejectsLiveMembers;

	public Capabilities(Scheduler scheduler, Transport transport, AddressResolver resolver,
			Supplier<MembershipOptions> options, MemberTable table) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.resolver = resolver;
		this.options = options;
		this.table = table;
		this.bootId = scheduler.random().nextLong(1, RumorSupplement.MAX_BOOT_ID + 1);
	}

	/**
	 * Returns the random number that distinguishes this process from other processes with
	 * the same URI.
	 */
	public long bootId() {
		return this.bootId;
	}

	/** Returns the bit set of the capabilities that this node has enabled. */
	public int ownCapabilities() {
		int capabilities = 0;
		for (Capability capability : Capability.values()) {
			if (has(capability)) {
				capabilities |= capability.bit();
			}
		}
		return capabilities;
	}

	/**
	 * Returns whether this node has enabled a capability. Digests are disabled while the
	 * member list is restricted or full, because such a list never equals the list of
	 * another member.
	 */
	public boolean has(Capability capability) {
		return capability.isAllowedBy(this.options.get()) && switch (capability) {
			case VIEW_DIGEST -> !this.table.isRestricted() && !this.rejectsLiveMembers;
			case LIFELINES -> this.acceptsLifelines;
			default -> true;
		};
	}

	/**
	 * Records whether this node accepts lifelines (idle TCP connections for crash
	 * detection).
	 */
	public void acceptsLifelines(boolean accepts) {
		this.acceptsLifelines = accepts;
	}

	/**
	 * Records whether this node rejects live members because its member list is full, see
	 * {@code MemberAdmission}.
	 */
	public void rejectsLiveMembers(boolean rejects) {
		this.rejectsLiveMembers = rejects;
	}

	/**
	 * Returns the digest of the member list, or {@code null} if digests are disabled.
	 */
	@Nullable public Long digest() {
		return has(Capability.VIEW_DIGEST) ? this.table.digest() : null;
	}

	/** Returns whether this node's SUSPECT rumors name the suspecting members. */
	public boolean reportsSuspectingMembers() {
		MembershipOptions current = this.options.get();
		return current.uses(MembershipExtension.DYNAMIC_SUSPICION) || current.uses(MembershipExtension.REFUSAL_PROBE);
	}

	/** Returns the extension fields that this node adds to rumors about itself. */
	public RumorSupplement ownSupplement() {
		if (this.table.isTarantoolMode()) {
			return RumorSupplement.NONE;
		}
		int capabilities = ownCapabilities();
		boolean identified = this.options.get().uses(MembershipExtension.IDENTITY);
		return RumorSupplement
			.ofSelf((capabilities != 0) ? capabilities : RumorSupplement.UNKNOWN,
					identified ? this.bootId : RumorSupplement.UNKNOWN)
			.withKeys(this.transport.keys())
			.withAddress(identified ? this.resolver.ownAddress() : 0);
	}

	/**
	 * Removes the extension fields from a rumor if this node runs in Tarantool mode.
	 */
	public Rumor stripUnsupportedFields(Rumor rumor) {
		return this.table.isTarantoolMode() ? rumor.with(RumorSupplement.NONE) : rumor;
	}

	/**
	 * Returns whether both this node and a member are known to have a capability.
	 */
	public boolean isSupportedBy(MemberUri member, Capability capability) {
		return has(capability) && capability.isIn(this.table.capabilities(member));
	}

	/** Returns whether a member is known to have at least one capability. */
	public boolean isCapable(MemberUri member) {
		return this.table.capabilities(member) > 0;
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
	public boolean hasExtensions(MemberUri member) {
		if (this.table.isSelf(member)) {
			return !this.table.isTarantoolMode();
		}
		Rumor known = this.table.get(member);
		if (known == null) {
			return this.table.departed().hadExtensions(member);
		}
		if (!usesBootIds()) {
			return isCapable(member);
		}
		return (known.bootId() != RumorSupplement.UNKNOWN) ? !this.table.flags(member).isBootIdOutdated()
				: this.table.measurements(member).capabilities() > 0;
	}

	/**
	 * Returns whether this node identifies processes by boot id, and expects its peers to
	 * do the same.
	 */
	public boolean usesBootIds() {
		return this.options.get().uses(MembershipExtension.IDENTITY);
	}

	/**
	 * Adds this node's capabilities, digest and cluster tag to the data of an outgoing
	 * PING.
	 */
	public ProbeData withIntroduction(ProbeData ping) {
		return sendsClusterTag() ? addIntroduction(ProbeData.SOURCE_ANNOUNCEMENT, ping) : ping;
	}

	/**
	 * Returns whether this node sends its cluster tag. A node with a cluster name always
	 * does, even if it has no capabilities.
	 */
	public boolean sendsClusterTag() {
		return ownCapabilities() != 0 || this.transport.cluster() != 0;
	}

	/**
	 * Returns the data of the ACK for a PING. This node adds its own introduction only if
	 * the PING contained an introduction.
	 */
	public ProbeData ackDataFor(ProbeData ping) {
		ProbeData ack = ping.withAnsweredAt(this.scheduler.nowMicros());
		boolean isIntroduced = CapabilityAnnouncement.ofSource(ping) != null;
		return (isIntroduced && ownCapabilities() != 0) ? addIntroduction(ProbeData.TARGET_ANNOUNCEMENT, ack) : ack;
	}

	private ProbeData addIntroduction(String key, ProbeData data) {
		return data.with(key,
				new CapabilityAnnouncement(ownCapabilities(), digest(), this.transport.cluster()).toValue());
	}

	/**
	 * Records the capabilities of the source of a PING.
	 * @return the digest of the source's member list, or {@code null} if the PING has
	 * none
	 */
	@Nullable public Long recordSource(ProbeData ping) {
		CapabilityAnnouncement introduction = CapabilityAnnouncement.ofSource(ping);
		return (introduction != null) ? recordIntroduction(ping.source(), introduction) : null;
	}

	/**
	 * Records the capabilities of the member that answered a probe of this node. If the
	 * PING contained an introduction and the ACK adds none, the member has no
	 * capabilities.
	 * @return the digest of the target's member list, or {@code null} if the ACK has none
	 */
	@Nullable public Long recordTarget(ProbeData ack) {
		MemberUri target = ack.extra().containsKey(ProbeData.SOURCE_ANNOUNCEMENT) ? ack.target() : null;
		return recordIntroduction(target,
				Objects.requireNonNullElse(CapabilityAnnouncement.ofTarget(ack), NO_CAPABILITIES));
	}

	private @Nullable Long recordIntroduction(@Nullable MemberUri member, CapabilityAnnouncement introduction) {
		if (member != null && !this.table.isSelf(member)
				&& recordedCapabilities(member) != introduction.capabilities()) {
			this.table.recordPeerData(member, introduction.capabilities());
		}
		return introduction.digest();
	}

	/**
	 * Returns the capabilities that are already stored for a member. To save memory, a
	 * direct exchange that only confirms an announcement is not stored. The exception is
	 * a member without a boot id, for which {@link #hasExtensions} needs the result of
	 * the exchange.
	 */
	private int recordedCapabilities(MemberUri member) {
		Rumor known = this.table.get(member);
		boolean needsExchange = usesBootIds() && known != null && known.bootId() == RumorSupplement.UNKNOWN;
		return needsExchange ? this.table.measurements(member).capabilities() : this.table.capabilities(member);
	}

}
