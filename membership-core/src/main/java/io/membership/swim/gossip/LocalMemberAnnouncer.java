package io.membership.swim.gossip;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.PacketSizeValidator;
import io.membership.packet.Payload;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.support.Advice;
import io.membership.support.Backoff;
import io.membership.support.Identity;
import io.membership.support.LogThrottle;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.ProtocolEnvironment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Announces the state of the local member, and refutes incorrect rumors about that member
 * (SWIM §4.2). Every change and every refutation uses a new incarnation, because other
 * members accept only one version of each incarnation. The {@link MetadataUpdateFilter}
 * ensures that a mere change does not act as a refutation.
 * <p>
 * With {@link MembershipExtension#IDENTITY}, the first incarnation is taken from the wall
 * clock. A restarted node therefore starts with a higher incarnation than it had before,
 * and needs no refutation to rejoin.
 * <p>
 * Two kinds of refutation use a backoff, because they could otherwise repeat
 * indefinitely:
 * <ul>
 * <li>refuting a rumor about another process with the same URI (see
 * {@link DuplicateUriDetector})</li>
 * <li>refuting a rumor that has the wrong payload (metadata) for this node</li>
 * </ul>
 */
public final class LocalMemberAnnouncer {

	/**
	 * The largest plausible increase of an incarnation. Without this limit, one forged
	 * rumor could push this node to the maximum incarnation. The node could then never
	 * refute a rumor again.
	 * <p>
	 * The limit must allow for restarts. A restarted node may use the wall-clock time in
	 * seconds as its incarnation, which can be a large increase. The limit corresponds to
	 * about 34,000 years in seconds, so a real restart never exceeds it.
	 */
	private static final long MAX_INCARNATION_JUMP = 1L << 40;

	private static final Logger logger = LoggerFactory.getLogger(LocalMemberAnnouncer.class);

	private final ProtocolEnvironment environment;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final RumorDisseminator disseminator;

	private final DuplicateUriDetector duplicateDetector;

	private final MetadataUpdateFilter updateFilter;

	private final Backoff correctionBackoff;

	private final LogThrottle.Once irrefutableError = LogThrottle.once(logger);

	/** The payload that was set after the leave, which only the next start announces. */
	private @Nullable Payload unannouncedPayload;

	public LocalMemberAnnouncer(ProtocolEnvironment environment, Supplier<MembershipOptions> options,
			LocalHealth health, MemberTable table, CapabilityNegotiator capabilities, RumorDisseminator disseminator,
			DuplicateUriDetector duplicateDetector, MetadataUpdateFilter updateFilter) {
		this.environment = environment;
		this.options = options;
		this.health = health;
		this.table = table;
		this.capabilities = capabilities;
		this.disseminator = disseminator;
		this.duplicateDetector = duplicateDetector;
		this.updateFilter = updateFilter;
		this.correctionBackoff = new Backoff(environment::nanoTime, () -> options.get().protocolPeriod(),
				() -> Duration.ofMinutes(10));
	}

	// Announcements

	/**
	 * Announces this node as alive, at startup or under a new URI.
	 * <p>
	 * In Tarantool mode, a node with a payload starts at incarnation 2 instead of 1.
	 * Another member may already have added this node by URI, and stored it as
	 * incarnation 1 without a payload. That member would ignore a payload that arrives
	 * with incarnation 1.
	 * @param minIncarnation the lowest incarnation that other members are expected to
	 * accept
	 */
	public void announceAlive(long minIncarnation, Payload payload) {
		long lowest = (this.table.isTarantoolMode() && !payload.toMap().isEmpty()) ? 2 : 1;
		long seconds = this.capabilities.usesBootIds() ? TimeUnit.MICROSECONDS.toSeconds(this.environment.nowMicros())
				: 0;
		announce(MemberStatus.ALIVE, Math.max(Math.max(minIncarnation, lowest), seconds), payload,
				Evidence.own(Cause.STARTED));
	}

	public Payload payload() {
		Payload payload = (this.unannouncedPayload != null) ? this.unannouncedPayload : this.table.self().payload();
		return (payload != null) ? payload : this.environment.format().emptyPayload();
	}

	public void updatePayload(Map<String, ? extends @Nullable Object> changes) {
		Rumor self = this.table.self();
		Payload before = payload();
		Payload after = before.with(changes);
		if (!Identity.isSame(after, before)) {
			checkFits(after);
			if (this.table.hasLeft()) {
				this.unannouncedPayload = after;
				return;
			}
			if (self.incarnation() == Rumor.MAX_INCARNATION) {
				throw new IllegalStateException(
						"This node cannot publish metadata changes, because its version counter (incarnation) is "
								+ "at the maximum. Other members remember the counter by address, so restart the node with "
								+ "a different host or port");
			}
			announce(self.status(), self.incarnation() + 1, after, Evidence.own(Cause.REQUESTED));
		}
	}

	/**
	 * Announces a new incarnation if this node's capabilities or other extension fields
	 * have changed.
	 */
	public void announceIfChanged() {
		Rumor self = this.table.self();
		if (!this.table.hasLeft() && !self.hasExtensionFields(this.capabilities.ownExtensionFields())
				&& self.incarnation() < Rumor.MAX_INCARNATION) {
			announce(self.status(), self.incarnation() + 1, self.payload(), Evidence.own(Cause.REQUESTED));
		}
	}

	private void announce(MemberStatus status, long incarnation, @Nullable Payload payload, Evidence evidence) {
		int members = this.table.size();
		double timeToLive = (evidence.cause() == Cause.REFUTED) ? members
				: RumorDisseminator.initialTimeToLive(members);
		if (members == 0 && incarnation == 1 && this.table.isTarantoolMode()) {
			// Match Tarantool: its first time to live is computed from log(0 members),
			// which is negative infinity
			timeToLive = Double.NEGATIVE_INFINITY;
		}
		Rumor rumor = new Rumor(this.table.selfUri(), status, Math.min(incarnation, Rumor.MAX_INCARNATION), payload,
				timeToLive, this.capabilities.ownExtensionFields());
		if (evidence.cause() == Cause.REQUESTED) {
			this.updateFilter.onUpdate(incarnation - 1);
		}
		else {
			this.updateFilter.onStartOrRefutation();
		}
		if (this.table.apply(rumor, evidence)) {
			this.disseminator.add(rumor);
		}
	}

	/** Gossips this node's current state again, unless the node has left. */
	public void repeatOwnState() {
		if (!this.table.hasLeft()) {
			this.disseminator
				.add(this.table.self().withTimeToLive(RumorDisseminator.initialTimeToLive(this.table.size())));
		}
	}

	public void checkFits(Payload payload) {
		PacketSizeValidator.checkPayload(payload, this.table.selfUri(), this.environment.format(), this.options.get());
	}

	// Rumors about this node

	/**
	 * Refutes a rumor about this node if the rumor is wrong. The rumor's payload is never
	 * applied. A node that has left refutes nothing, because a new process may already
	 * use its URI.
	 */
	void refuteIfWrong(Rumor rumor, Evidence evidence) {
		Rumor self = this.table.self();
		if (this.table.hasLeft() || !isWrong(rumor, self)) {
			return;
		}
		if (rumor.incarnation() >= Rumor.MAX_INCARNATION) {
			logIrrefutable(rumor, evidence);
			return;
		}
		if (!rumor.isAlive()) {
			this.health.degrade();
		}
		else if (!this.duplicateDetector.mayRefute(rumor, evidence.reporter())) {
			return;
		}
		// This process may have been restored from a VM snapshot and be reusing packet
		// sequence numbers. Peers would drop such packets as replays, so start a new
		// session.
		this.environment.format().renewSessionKey();
		announce(MemberStatus.ALIVE, Math.max(rumor.incarnation(), self.incarnation()) + 1, self.payload(),
				Evidence.reported(Cause.REFUTED, evidence.reporter())
					.accusedBy(rumor.extensionFields().suspectedBy(), rumor.extensionFields().refused()));
	}

	/**
	 * Returns whether a rumor about this node needs a refutation. A rumor with a higher
	 * incarnation always does, and so does an accusation that only metadata updates have
	 * superseded. A rumor with the current incarnation does in three cases:
	 * <ul>
	 * <li>Its status is not ALIVE.</li>
	 * <li>It describes another process with this URI.</li>
	 * <li>It has a different payload. That payload dates from before a restart, or comes
	 * from a member that added this node by URI.</li>
	 * </ul>
	 */
	private boolean isWrong(Rumor rumor, Rumor self) {
		if (rumor.incarnation() != self.incarnation()) {
			return rumor.incarnation() > self.incarnation() || this.updateFilter.isUnrefutedAccusation(rumor);
		}
		boolean hasWrongPayload = !this.table.isTarantoolMode() && self.isAlive() && rumor.payload() != null
				&& Payload.hashOf(rumor.payload()) != Payload.hashOf(self.payload());
		return !rumor.isAlive() || this.duplicateDetector.isFromAnotherProcess(rumor)
				|| (hasWrongPayload && this.correctionBackoff.tryAcquire());
	}

	/**
	 * Logs a rumor that cannot be refuted. It is logged only once, because every later
	 * packet may repeat it.
	 */
	private void logIrrefutable(Rumor rumor, Evidence evidence) {
		this.irrefutableError.log(Level.ERROR,
				"Member {} reports this node as {}, and this node cannot correct that status. The report is "
						+ "probably forged or corrupt, because the version counter (incarnation) in the report is at the "
						+ "maximum. Restart this node with a different host or port. Without encryption, any host can "
						+ "forge such a report. " + Advice.TURN_ON_ENCRYPTION,
				evidence.reporter(), rumor.status());
	}

	/**
	 * Returns whether to drop a rumor because its incarnation is implausibly far ahead of
	 * the known incarnation.
	 * <p>
	 * The check applies to rumors about this node, and to rumors about members that
	 * announce a boot id. Members with a boot id run the same check, so they never adopt
	 * an implausible incarnation.
	 * <p>
	 * The check does not apply to rumors about members without a boot id, because those
	 * members do not run the check. For example, a Tarantool member that receives a
	 * forged rumor with a huge incarnation refutes it with an even higher incarnation.
	 * This node must accept that refutation.
	 */
	boolean rejectsAsImplausible(Rumor rumor) {
		Rumor known = (rumor.incarnation() > MAX_INCARNATION_JUMP && this.capabilities.usesBootIds())
				? this.table.get(rumor.uri()) : null;
		boolean isImplausible = known != null && rumor.incarnation() - known.incarnation() > MAX_INCARNATION_JUMP
				&& (this.table.isSelf(rumor.uri()) || known.bootId() != RumorExtensionFields.UNKNOWN);
		if (isImplausible) {
			this.environment.observer().dropped(DropReason.IMPLAUSIBLE);
		}
		return isImplausible;
	}

}
