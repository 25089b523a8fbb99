package io.membership.swim.state;

import java.util.Objects;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.CapabilityAnnouncement;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.jspecify.annotations.Nullable;

/**
 * Negotiates which protocol extensions (<em>capabilities</em>) this node and its peers
 * support. A member announces its capabilities when it gossips its own state. A gossiped
 * announcement is only a hint, because another process may since have taken over the
 * member's URI. A direct PING or ACK from the member confirms or corrects the hint.
 */
public final class CapabilityNegotiator {

	private static final CapabilityAnnouncement NO_CAPABILITIES = new CapabilityAnnouncement(0, null, 0);

	private final ProtocolEnvironment environment;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final long bootId;

	private boolean acceptsLifelines;

	private boolean hasNoCaches;

	private boolean acceptsEventConnections;

	private boolean rejectsLiveMembers;

	public CapabilityNegotiator(ProtocolEnvironment environment, Supplier<MembershipOptions> options,
			MemberTable table) {
		this.environment = environment;
		this.options = options;
		this.table = table;
		this.bootId = environment.random().nextLong(1, RumorExtensionFields.MAX_BOOT_ID + 1);
	}

	/**
	 * Returns the boot id: a random number that distinguishes this process from other
	 * processes with the same URI.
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
	 * Returns whether this node has enabled a capability.
	 * <p>
	 * {@code VIEW_DIGEST} is the capability to compare member lists by their digests
	 * (hashes). This capability is disabled in two cases: while an allow list is set, and
	 * while this node rejects live members because its member list is full. In both
	 * cases, this node's member list is incomplete. Its digest would therefore never
	 * match another member's digest.
	 */
	public boolean has(Capability capability) {
		return capability.isAllowedBy(this.options.get()) && switch (capability) {
			case VIEW_DIGEST -> !this.table.hasAllowList() && !this.rejectsLiveMembers;
			case LIFELINES -> this.acceptsLifelines;
			case NO_CACHES -> this.hasNoCaches;
			case EVENT_CONNECTIONS -> this.acceptsEventConnections;
			default -> true;
		};
	}

	/**
	 * Records whether this node accepts lifelines.
	 */
	public void acceptsLifelines(boolean accepts) {
		this.acceptsLifelines = accepts;
	}

	/** Returns whether the value has changed. */
	public boolean setAcceptsEventConnections(boolean accepts) {
		boolean hasChanged = accepts != this.acceptsEventConnections;
		this.acceptsEventConnections = accepts;
		return hasChanged;
	}

	public void setHasNoCaches(boolean hasNoCaches) {
		this.hasNoCaches = hasNoCaches;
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
	public @Nullable Long digest() {
		return has(Capability.VIEW_DIGEST) ? this.table.digest() : null;
	}

	/**
	 * Returns whether this node names the suspecting members when it gossips a suspicion.
	 */
	public boolean reportsSuspectingMembers() {
		MembershipOptions current = this.options.get();
		return current.uses(MembershipExtension.DYNAMIC_SUSPICION) || current.uses(MembershipExtension.REFUSAL_PROBE);
	}

	/**
	 * Returns the extension fields, such as capabilities and boot id, that this node adds
	 * when it gossips its own state.
	 */
	public RumorExtensionFields ownExtensionFields() {
		if (this.table.isTarantoolMode()) {
			return RumorExtensionFields.NONE;
		}
		int capabilities = ownCapabilities();
		boolean identified = this.options.get().uses(MembershipExtension.IDENTITY);
		return RumorExtensionFields
			.ofSelf((capabilities != 0) ? capabilities : RumorExtensionFields.UNKNOWN,
					identified ? this.bootId : RumorExtensionFields.UNKNOWN)
			.withKeys(this.environment.keys())
			.withAddress(identified ? this.environment.ownAddress() : 0);
	}

	/**
	 * Removes the extension fields from a rumor if all of this node's protocol extensions
	 * are off.
	 */
	public Rumor stripUnsupportedFields(Rumor rumor) {
		return this.table.isTarantoolMode() ? rumor.with(RumorExtensionFields.NONE) : rumor;
	}

	/**
	 * Returns whether both this node and a member are known to have a capability.
	 */
	public boolean isSupportedBy(MemberUri member, Capability capability) {
		return has(capability) && capability.isIn(this.table.capabilities(member));
	}

	/** Returns whether a member is known to have at least one capability. */
	public boolean hasAnyCapability(MemberUri member) {
		return this.table.capabilities(member) > 0;
	}

	/**
	 * Returns whether a member currently runs this Java library with protocol extensions,
	 * as far as this node knows.
	 * <p>
	 * Gossiped capabilities are not proof. For example, a Tarantool node may have taken
	 * over the member's URI. Other members then still relay the capabilities of the
	 * previous process.
	 * <p>
	 * This method therefore uses the boot id, which is the random id of a process:
	 * <ul>
	 * <li>If the member has a boot id, that boot id must have arrived with the member's
	 * current incarnation.</li>
	 * <li>If the member has no boot id, the member's last direct PING or ACK must have
	 * announced capabilities.</li>
	 * </ul>
	 * <p>
	 * If this node does not use boot ids, any known capability is enough, even a gossiped
	 * one.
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
			return hasAnyCapability(member);
		}
		return (known.bootId() != RumorExtensionFields.UNKNOWN) ? !this.table.flags(member).isBootIdOutdated()
				: this.table.measurements(member).capabilities() > 0;
	}

	/**
	 * Returns whether Java members with this node's options can be told from Tarantool
	 * nodes, because they send a boot id or announce a capability.
	 */
	public boolean recognizesTarantoolNodes() {
		return usesBootIds() || ownCapabilities() != 0;
	}

	/**
	 * Returns whether a member shows no sign of protocol extensions. A Java member
	 * without extensions cannot be told from a Tarantool node.
	 */
	public boolean isTarantoolNode(MemberUri member) {
		return !hasAnyCapability(member) && !hasExtensions(member) && recognizesTarantoolNodes();
	}

	/**
	 * Returns whether a member has answered a ping without announcing an extension. Until
	 * then, it may be a Java member of which only Tarantool nodes have told this node.
	 */
	public boolean isConfirmedTarantoolNode(MemberUri member) {
		return this.table.measurements(member).capabilities() == 0 && isTarantoolNode(member);
	}

	public boolean isAliveTarantoolNode(MemberUri member) {
		return isTarantoolNode(member) && this.table.hasStatus(member, MemberStatus.ALIVE);
	}

	/**
	 * Returns whether this node identifies processes by boot id, and expects its peers to
	 * do the same.
	 */
	public boolean usesBootIds() {
		return this.options.get().uses(MembershipExtension.IDENTITY);
	}

	/**
	 * Adds this node's <em>introduction</em> to the data of an outgoing PING. An
	 * introduction contains the capabilities, the member list digest, and a tag that
	 * identifies the cluster.
	 */
	public ProbeData withAnnouncement(ProbeData ping) {
		return sendsClusterTag() ? addAnnouncement(ProbeData.SOURCE_ANNOUNCEMENT, ping) : ping;
	}

	/**
	 * Returns whether this node's PINGs carry the tag that identifies its cluster. They
	 * carry the tag if this node has at least one capability, or if a cluster name is
	 * configured.
	 */
	public boolean sendsClusterTag() {
		return ownCapabilities() != 0 || this.environment.cluster() != 0;
	}

	/**
	 * Returns the data for the ACK that answers a PING. If the PING announced the
	 * capabilities of the probing member, the ACK announces this node's capabilities in
	 * return.
	 */
	public ProbeData ackDataFor(ProbeData ping) {
		ProbeData ack = ping.withAnsweredAt(this.environment.nowMicros());
		boolean hasAnnouncement = CapabilityAnnouncement.ofSource(ping) != null;
		return (hasAnnouncement && ownCapabilities() != 0) ? addAnnouncement(ProbeData.TARGET_ANNOUNCEMENT, ack) : ack;
	}

	private ProbeData addAnnouncement(String key, ProbeData data) {
		return data.with(key,
				new CapabilityAnnouncement(ownCapabilities(), digest(), this.environment.cluster()).toValue());
	}

	/**
	 * Records the capabilities that the probing member announced in a PING.
	 * @return the digest of the probing member's list, or {@code null} if the PING has no
	 * digest
	 */
	public @Nullable Long recordSourceAnnouncement(ProbeData ping) {
		CapabilityAnnouncement announcement = CapabilityAnnouncement.ofSource(ping);
		return (announcement != null) ? recordAnnouncement(ping.source(), announcement) : null;
	}

	/**
	 * Records the capabilities of a member that answered this node's probe. If a PING
	 * announces this node's capabilities, a member with capabilities announces its own in
	 * the ACK. If the ACK for such a PING has no announcement, this method therefore
	 * records that the member has no capabilities.
	 * @return the digest of the answering member's list, or {@code null} if the ACK has
	 * no digest
	 */
	public @Nullable Long recordTargetAnnouncement(ProbeData ack) {
		MemberUri target = ack.extra().containsKey(ProbeData.SOURCE_ANNOUNCEMENT) ? ack.target() : null;
		return recordAnnouncement(target,
				Objects.requireNonNullElse(CapabilityAnnouncement.ofTarget(ack), NO_CAPABILITIES));
	}

	private @Nullable Long recordAnnouncement(@Nullable MemberUri member, CapabilityAnnouncement announcement) {
		if (member != null && !this.table.isSelf(member)
				&& recordedCapabilities(member) != announcement.capabilities()) {
			this.table.updateMeasurements(member, announcement.capabilities());
		}
		return announcement.digest();
	}

	/**
	 * Returns the capabilities that are already stored for a member. The caller compares
	 * the result with the capabilities in a direct PING or ACK. To save memory, the
	 * caller stores the directly reported capabilities only if the two values differ.
	 * <p>
	 * If no directly reported capabilities are stored, this method normally returns the
	 * gossiped capabilities.
	 * <p>
	 * The exception is a member without a boot id, if this node uses boot ids. For such a
	 * member, {@link #hasExtensions} trusts only directly reported capabilities. This
	 * method then ignores the gossiped capabilities, so that the caller stores the
	 * directly reported ones.
	 */
	private int recordedCapabilities(MemberUri member) {
		Rumor known = this.table.get(member);
		boolean needsDirectReport = usesBootIds() && known != null && known.bootId() == RumorExtensionFields.UNKNOWN;
		return needsDirectReport ? this.table.measurements(member).capabilities() : this.table.capabilities(member);
	}

}
