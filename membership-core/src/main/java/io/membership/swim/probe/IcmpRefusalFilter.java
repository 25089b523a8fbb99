package io.membership.swim.probe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import io.membership.support.BoundedMap;
import io.membership.swim.gossip.DeathVerifier;
import io.membership.swim.state.AddressResolver;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a refusal (ICMP port unreachable) means that a process has ended, or
 * may come from a firewall that rejects packets for a running process.
 * <p>
 * This node ignores a refusal in three cases:
 * <ul>
 * <li>Its lifeline (idle TCP connection for crash detection) to the member is intact.
 * When a process ends on a running host, its lifelines break.</li>
 * <li>The member last answered through another member, so the direct path was already
 * failing while the member was running.</li>
 * <li>This node suspects its own network, because it has recently lost most of its
 * lifelines or was refused by several hosts.</li>
 * </ul>
 * The member is then probed as usual, and gets the normal suspect timeout.
 */
public final class IcmpRefusalFilter implements DeathVerifier.LocalEvidence {

	/**
	 * The number of refusing hosts, or of broken lifelines, that suggests a local fault.
	 */
	static final int LOCAL_FAULT_THRESHOLD = 3;

	private static final int MAX_REMEMBERED = 64;

	private static final Logger logger = LoggerFactory.getLogger(IcmpRefusalFilter.class);

	private final Scheduler scheduler;

	private final Transport transport;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final LifelineMonitor lifelines;

	/** The latest refusals from members that were alive or suspect at the time. */
	private final Map<MemberUri, Refusal> refusals = new BoundedMap<>(MAX_REMEMBERED);

	/**
	 * The members whose lifelines broke within the last protocol period, with the time of
	 * the break.
	 */
	private final Map<MemberUri, Long> brokenLifelines = new HashMap<>(0);

	private long localFaultUntilNanos;

	public IcmpRefusalFilter(Scheduler scheduler, Transport transport, AddressResolver resolver,
			Supplier<MembershipOptions> options, MemberTable table, Capabilities capabilities,
			LifelineMonitor lifelines) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.resolver = resolver;
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
		this.lifelines = lifelines;
		this.localFaultUntilNanos = scheduler.nanoTime();
	}

	/**
	 * Records a refusal, and returns whether it counts as evidence against the member.
	 */
	public boolean record(MemberUri member) {
		Rumor known = this.table.get(member);
		if (known != null && !known.isGone() && this.table.flags(member).via() == null) {
			long now = this.scheduler.nanoTime();
			this.refusals.values()
				.removeIf((refusal) -> now - refusal.nanos() >= this.options.get().suspectTimeout().toNanos());
			this.refusals.put(member, new Refusal(known.incarnation(), now));
			if (areOnSeveralHosts(this.refusals.keySet())) {
				suspectLocalFault("was refused by members on several hosts", this.refusals.keySet());
			}
		}
		return isCredible(member);
	}

	/** Discards the member's earlier refusal, because the member has sent an ACK. */
	public void onAck(MemberUri member) {
		this.refusals.remove(member);
	}

	public void lifelineBroke(MemberUri member) {
		long now = this.scheduler.nanoTime();
		this.brokenLifelines.values().removeIf((nanos) -> now - nanos >= this.options.get().protocolPeriod().toNanos());
		this.brokenLifelines.put(member, now);
		if (this.brokenLifelines.size() >= LOCAL_FAULT_THRESHOLD) {
			suspectLocalFault("lost several lifelines at once", this.brokenLifelines.keySet());
		}
	}

	/**
	 * Returns whether the member's current incarnation refused this node within the last
	 * ack timeout. Hosts rate-limit refusals, so a refusal is reused for that long.
	 */
	boolean isRecent(MemberUri member) {
		Refusal refusal = this.refusals.get(member);
		Rumor known = this.table.get(member);
		return refusal != null && known != null && known.incarnation() == refusal.incarnation()
				&& this.scheduler.nanoTime() - refusal.nanos() < this.options.get().ackTimeout().toNanos()
				&& isCredible(member);
	}

	/**
	 * Returns whether refusals, including those that other members report, may shorten
	 * the member's suspicion on this node.
	 * <p>
	 * Where lifelines work, a crash always breaks some of them. Only the members that
	 * held those lifelines use the short timeout, and the others learn of the death by
	 * gossip. A node that reaches the member only by TCP never uses the short timeout,
	 * because it knows that UDP was already failing while the member was running.
	 */
	public boolean mayShortenSuspicion(MemberUri member) {
		boolean expectsBrokenLifeline = this.lifelines.isAnyIntact()
				&& this.capabilities.isSupportedBy(member, Capability.LIFELINES);
		return !isLocalFaultSuspected() && !this.transport.isReachedOnlyByTcp(member)
				&& (!expectsBrokenLifeline || this.table.flags(member).isLifelineBroken());
	}

	private boolean isCredible(MemberUri member) {
		return !this.lifelines.isIntact(member) && this.table.flags(member).via() == null && !isLocalFaultSuspected();
	}

	private boolean areOnSeveralHosts(Set<MemberUri> members) {
		List<MemberUri> oneOfEachHost = new ArrayList<>(LOCAL_FAULT_THRESHOLD);
		for (MemberUri member : members) {
			if (oneOfEachHost.stream().noneMatch((other) -> this.resolver.isSameHost(member, other))) {
				oneOfEachHost.add(member);
			}
			if (oneOfEachHost.size() == LOCAL_FAULT_THRESHOLD) {
				return true;
			}
		}
		return false;
	}

	@Override
	public boolean hasIntactLifeline(MemberUri member) {
		return this.lifelines.isIntact(member);
	}

	@Override
	public boolean isLocalFaultSuspected() {
		return this.scheduler.nanoTime() - this.localFaultUntilNanos < 0;
	}

	private void suspectLocalFault(String symptom, Set<MemberUri> members) {
		if (!isLocalFaultSuspected()) {
			logger.info("This node {}, which may be a fault of its own network. It ignores refusals until"
					+ " that stops, so it may detect crashes later: members={}", symptom, List.copyOf(members));
		}
		this.localFaultUntilNanos = this.scheduler.nanoTime() + this.options.get().suspectTimeout().toNanos();
	}

	private record Refusal(long incarnation, long nanos) {
	}

}
