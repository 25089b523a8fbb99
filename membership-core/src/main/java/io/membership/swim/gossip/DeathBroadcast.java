package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import io.membership.support.Durations;
import io.membership.support.RandomOrderIterator;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;

/**
 * Spreads crash reports through the cluster faster than normal gossip does. A <em>crash
 * report</em> is a rumor (gossiped member state) that declares a member dead and names
 * the members that found its port closed.
 * <p>
 * Speed matters because applications are waiting for the failover, and because one host
 * failure can kill many members at once. There is also no reason to wait for a
 * refutation, because a crashed member cannot send one.
 * <p>
 * Each node forwards a report once to three members. The first recipient is the node's
 * successor on the {@code MemberRing}, so the report travels around the ring and reaches
 * every member. The other two recipients are random, which keeps the number of hops low.
 * Random forwarding alone would need several times as many packets. When no more reports
 * arrive, normal gossip takes over and makes up for lost packets.
 */
public final class DeathBroadcast {

	/**
	 * The maximum number of deaths in one broadcast. Further deaths are only gossiped.
	 */
	private static final int MAX_DEATHS = 512;

	/**
	 * The number of randomly chosen deaths that this node keeps gossiping after the
	 * broadcast. Each node chooses its own sample, so every death is still gossiped by a
	 * few nodes.
	 */
	private static final int GOSSIP_SAMPLE_SIZE = 4;

	private static final int ROUNDS_PER_GOSSIP_PERIOD = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final RumorDisseminator disseminator;

	private final ArrayList<Rumor> deaths = new ArrayList<>(0);

	/**
	 * The members that are reported dead but that this node has not verified yet, with
	 * the reported incarnation.
	 */
	private final Map<MemberUri, Long> unverified = new HashMap<>(0);

	/**
	 * Maps each recipient to the number of entries of {@link #deaths} that it has already
	 * been sent. If a recipient dies, this node chooses a replacement. The replacement
	 * starts with a count of zero, so it is sent all deaths.
	 */
	private final Map<MemberUri, Integer> recipients = new LinkedHashMap<>(0);

	private final PauseAwareClock.Timer nextRound;

	private final PauseAwareClock.Timer finishTimer;

	DeathBroadcast(Scheduler scheduler, Supplier<MembershipOptions> options, PauseAwareClock clock, LocalHealth health,
			MemberTable table, CapabilityNegotiator capabilities, RumorDisseminator disseminator) {
		this.scheduler = scheduler;
		this.options = options;
		this.health = health;
		this.table = table;
		this.capabilities = capabilities;
		this.disseminator = disseminator;
		this.nextRound = clock.timer();
		this.finishTimer = clock.responseTimer();
	}

	/**
	 * Returns whether a rumor is a crash report: it declares a member dead, and names
	 * members that received an ICMP port unreachable error for that member.
	 */
	public static boolean isCrashReport(Rumor rumor) {
		return rumor.status() == MemberStatus.DEAD && !rumor.supplement().refused().isEmpty();
	}

	/**
	 * Adds a rumor to the broadcast if it is a crash report.
	 * @return whether the broadcast handles the rumor, so that the caller must not queue
	 * it for gossip
	 */
	boolean offer(Rumor rumor) {
		return this.unverified.remove(rumor.uri(), rumor.incarnation()) || add(rumor);
	}

	/**
	 * Broadcasts a reported death that this node has not verified yet. To verify a death,
	 * this node checks that the member is really unreachable.
	 * <p>
	 * A death that is verified during the broadcast is not broadcast a second time. A
	 * death that is still unverified at the end of the broadcast is not passed on to
	 * normal gossip.
	 */
	void offerUnverified(Rumor rumor) {
		if (!Objects.equals(this.unverified.get(rumor.uri()), rumor.incarnation()) && add(rumor)) {
			this.unverified.put(rumor.uri(), rumor.incarnation());
		}
	}

	private boolean add(Rumor rumor) {
		if (!isCrashReport(rumor) || this.deaths.size() == MAX_DEATHS) {
			return false;
		}
		if (!this.nextRound.isScheduled()) {
			this.finishTimer.cancel();
			this.nextRound.schedule(Duration.ofNanos(isInProgress() ? periodNanos() / ROUNDS_PER_GOSSIP_PERIOD : 0),
					this::runRound);
		}
		this.deaths.add(rumor.withoutPayload());
		return true;
	}

	private long periodNanos() {
		return Durations.shorter(this.options.get().gossipPeriod(), this.options.get().protocolPeriod()).toNanos();
	}

	/** Returns whether a broadcast is in progress, so that more deaths may follow. */
	boolean isInProgress() {
		return !this.deaths.isEmpty();
	}

	/**
	 * Sends the new deaths to the recipients, and schedules the end of the broadcast.
	 * <p>
	 * Normal gossip about these deaths starts only when the broadcast ends. Gossip sends
	 * many more packets, and would slow down members that are still forwarding or
	 * verifying the reports. A larger cluster needs more hops, so the end is scheduled
	 * later in a larger cluster.
	 */
	private void runRound() {
		long periods = Math.max(this.deaths.size(), Math.round(Math.log10(this.table.aliveCount() + 1.0)));
		Duration quiet = Duration.ofNanos(periodNanos() * periods);
		this.finishTimer.schedule(this.health.scale(Durations.shorter(quiet, this.options.get().protocolPeriod())),
				this::finish);
		this.recipients.keySet().removeIf((recipient) -> !isEligibleRecipient(recipient));
		this.table.ring()
			.walkFrom(this.table.selfUri(), 1)
			.filter(this::isEligibleRecipient)
			.findFirst()
			.ifPresent((next) -> this.recipients.putIfAbsent(next, 0));
		this.disseminator
			.selectRecipients(RumorDisseminator.FANOUT - this.recipients.size(), true,
					(known) -> isEligibleRecipient(known.uri()) && !this.recipients.containsKey(known.uri()))
			.forEach((known) -> this.recipients.put(known.uri(), 0));
		this.recipients.replaceAll(this::sendDeaths);
	}

	private boolean isEligibleRecipient(MemberUri member) {
		return this.disseminator.isGossipEnabled() && this.table.isAliveOrSuspect(member) && !this.table.isSelf(member)
				&& !this.unverified.containsKey(member);
	}

	private int sendDeaths(MemberUri recipient, int alreadySent) {
		RumorDisseminator.OutgoingPacket packet = this.disseminator.newPacket(recipient);
		for (Rumor death : this.deaths.subList(alreadySent, this.deaths.size())) {
			Rumor copy = RumorDisseminator.gossipCopyOf(death);
			if (isCurrent(death) && !packet.builder().add(copy) && !packet.builder().isEmpty()) {
				this.disseminator.send(packet);
				packet = this.disseminator.newPacket(recipient);
				packet.builder().add(copy);
			}
		}
		if (!packet.builder().isEmpty()) {
			this.disseminator.send(packet);
		}
		return this.deaths.size();
	}

	/**
	 * Ends the broadcast and passes the deaths on to normal gossip.
	 * <p>
	 * Only members with {@link Capability#LIFELINES} are known to forward a broadcast. If
	 * all recipients have that capability, gossiping a random sample of the deaths is
	 * enough. Otherwise the broadcast may have missed some members, so all deaths are
	 * gossiped.
	 */
	private void finish() {
		this.unverified.clear();
		boolean allRecipientsForward = !this.recipients.isEmpty() && this.recipients.keySet()
			.stream()
			.allMatch((uri) -> this.capabilities.isSupportedBy(uri, Capability.LIFELINES));
		new RandomOrderIterator<>(this.scheduler.random(), this.deaths.size(), this.deaths::get)
			.take(allRecipientsForward ? GOSSIP_SAMPLE_SIZE : MAX_DEATHS, this::isCurrent)
			.forEach((death) -> this.disseminator.enqueue(this.capabilities.stripUnsupportedFields(death)));
		this.deaths.clear();
		this.deaths.trimToSize();
		this.recipients.clear();
	}

	/**
	 * Returns whether a death should still be sent. The result is {@code false} in these
	 * cases:
	 * <ul>
	 * <li>The member has refuted the death.</li>
	 * <li>This node has removed the member and kept no record (tombstone) of it.</li>
	 * <li>This node was paused for a long time, and has not confirmed the member's state
	 * since.</li>
	 * </ul>
	 */
	private boolean isCurrent(Rumor death) {
		Rumor known = this.table.stateToReportTo(death.uri());
		return known != null && (known.isGone() || this.unverified.containsKey(death.uri())) && !known.supersedes(death)
				&& this.table.mayGossipAbout(death.uri());
	}

}
