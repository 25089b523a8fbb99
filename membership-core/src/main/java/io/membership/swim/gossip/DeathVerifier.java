package io.membership.swim.gossip;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import io.membership.support.BoundedMap;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Suspicion;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that this node declares a member dead only after it has failed to reach the
 * member itself. Several members can be wrong at once: a node that returns from a
 * partition reports every member dead, and members behind one firewall all receive the
 * same refusals (ICMP port unreachable).
 * <p>
 * The check depends on the evidence:
 * <ul>
 * <li>If independent witnesses report a crash, one final ping with a short timeout is
 * enough. The full timeout applies if this node suspects a fault in its own network. The
 * rumor is broadcast meanwhile, so that all members verify it at the same time.</li>
 * <li>If a suspicion expires, or a DEAD rumor names a suspect that has had time to
 * refute, the final ping has the full ack timeout.</li>
 * <li>In every other case the member gets a full probe, with indirect probers. This
 * includes a reported crash that contradicts a later ACK or an intact lifeline (idle TCP
 * connection for crash detection), and a member that this node reaches only indirectly. A
 * suspect that fails the probe is declared dead. An alive member that fails the probe
 * becomes a suspect with the normal timeout.</li>
 * </ul>
 * Each ping carries the rumor, so that a running member refutes it. In Tarantool mode
 * nothing is verified.
 */
public final class DeathVerifier {

	static final int MAX_CONCURRENT_PROBES = 16;

	/**
	 * The memory limit for pending rumors. Further rumors are dropped, and periodic
	 * probes detect those deaths.
	 */
	private static final int MAX_BYTES = 4 << 20;

	private static final int MAX_DISPROVED = 64;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final LocalEvidence localEvidence;

	private final Dissemination dissemination;

	private final Requests requests;

	private final Map<MemberUri, Report> awaitingPing = new HashMap<>(0);

	private final Map<MemberUri, Report> queuedForProbe = new LinkedHashMap<>();

	private final Map<MemberUri, Report> awaitingProbe = new HashMap<>();

	/** The members that were reported dead again while they were being probed. */
	private final Set<MemberUri> repeated = new HashSet<>(0);

	/**
	 * The incarnations whose reported death was disproved by an answer. A member that
	 * cannot refute would otherwise have that rumor broadcast indefinitely.
	 */
	private final Map<MemberUri, Long> disproved = new BoundedMap<>(MAX_DISPROVED);

	/** Prevents recursion when a probe ends immediately. */
	private boolean startingProbes;

	private int bytes;

	public DeathVerifier(Supplier<MembershipOptions> options, MemberTable table, Capabilities capabilities,
			LocalEvidence localEvidence, Dissemination dissemination, Requests requests) {
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
		this.localEvidence = localEvidence;
		this.dissemination = dissemination;
		this.requests = requests;
	}

	/**
	 * Returns whether a rumor must be verified before it is accepted. A node that has
	 * suspicion disabled relies on the other members, and verifies nothing.
	 */
	boolean isNeeded(Rumor rumor) {
		boolean reportsDeath = rumor.status() == MemberStatus.DEAD || rumor.status() == MemberStatus.NON_DECRYPTABLE;
		Rumor known = reportsDeath ? this.table.get(rumor.uri()) : null;
		return known != null && !known.isGone() && rumor.supersedes(known) && !this.table.isTarantoolMode()
				&& this.options.get().suspicionEnabled();
	}

	/**
	 * Verifies a rumor that {@linkplain #isNeeded needs verification}.
	 * @param accept runs, immediately or later, if the member does not respond
	 */
	void verify(Rumor rumor, Runnable accept) {
		MemberUri member = rumor.uri();
		boolean isCrashProven = isCrashProven(rumor);
		Suspicion suspicion = this.table.suspicionOf(member);
		boolean hadTime = suspicion != null && hadTimeToRefute(suspicion);
		if (suspicion != null && suspicion.isFinalPingUnanswered() && isAboutKnownIncarnation(rumor)) {
			accept.run();
		}
		else if (!isCrashProven && !hadTime) {
			hold(this.queuedForProbe, new Report(rumor, accept));
			startProbes();
		}
		else if (isPending(rumor) || hold(this.awaitingPing, new Report(rumor, accept))) {
			if (isCrashProven) {
				this.dissemination.broadcastUnverified(rumor);
			}
			this.requests.finalPing(rumor, isCrashProven && !this.localEvidence.isLocalFaultSuspected());
		}
	}

	private boolean isAboutKnownIncarnation(Rumor rumor) {
		Rumor known = this.table.get(rumor.uri());
		return known != null && known.incarnation() == rumor.incarnation();
	}

	/**
	 * Returns whether an equivalent report with witnesses already awaits the final ping.
	 * The first such report is kept, because it may be this node's own.
	 */
	private boolean isPending(Rumor rumor) {
		Report pending = this.awaitingPing.get(rumor.uri());
		return pending != null && DeathBroadcast.isCrashReport(pending.rumor()) && !rumor.supersedes(pending.rumor());
	}

	private boolean isCrashProven(Rumor rumor) {
		MemberUri member = rumor.uri();
		return DeathBroadcast.isCrashReport(rumor) && this.capabilities.has(Capability.LIFELINES)
				&& !this.localEvidence.hasIntactLifeline(member) && this.table.flags(member).via() == null
				&& !Objects.equals(this.disproved.get(member), rumor.incarnation()) && this.table.witnessQuorum()
					.areConclusive(member, rumor.supplement().suspectedBy(), rumor.supplement().refused());
	}

	private boolean hadTimeToRefute(Suspicion suspicion) {
		return suspicion.isRefused()
				|| (suspicion.isSuspectedLocally() && suspicion.age().compareTo(this.options.get().ackTimeout()) >= 0);
	}

	/**
	 * Reevaluates a pending report, because a crash can be reported before this node
	 * notices the broken lifeline.
	 */
	public void onLifelineBroken(MemberUri member) {
		Report report = this.awaitingProbe.getOrDefault(member, this.queuedForProbe.get(member));
		if (report != null && isNeeded(report.rumor()) && isCrashProven(report.rumor())) {
			verify(report.rumor(), report.accept());
		}
	}

	/**
	 * Discards the report that awaits the final ping, because an ACK to any ping
	 * disproves it.
	 */
	public void onAck(MemberUri member) {
		Report report = release(this.awaitingPing, member);
		if (report != null) {
			this.disproved.put(member, report.rumor().incarnation());
		}
	}

	public void onFinalPingUnanswered(MemberUri member) {
		acceptIfStillNewer(release(this.awaitingPing, member));
		Suspicion suspicion = this.table.suspicionOf(member);
		if (suspicion != null) {
			suspicion.onFinalPingUnanswered();
		}
	}

	/**
	 * Handles the end of a full probe.
	 * @param wasSuspect whether the member was already suspect when the probe began
	 */
	public void onProbeEnded(MemberUri member, boolean isAnswered, boolean wasSuspect) {
		Report report = this.awaitingProbe.remove(member);
		boolean wasRepeated = this.repeated.remove(member);
		if (!isAnswered && wasSuspect) {
			acceptIfStillNewer(report);
		}
		else if (!isAnswered && wasRepeated && report != null && this.table.hasStatus(member, MemberStatus.SUSPECT)
				&& isNeeded(report.rumor())) {
			// Gossip about the death may have ended while the probe was running
			verify(report.rumor(), report.accept());
		}
		startProbes();
	}

	private void acceptIfStillNewer(@Nullable Report report) {
		Rumor known = (report != null) ? this.table.get(report.rumor().uri()) : null;
		if (report != null && known != null && report.rumor().supersedes(known)) {
			report.accept().run();
		}
	}

	/**
	 * Starts queued probes up to the concurrency limit. The limit matters because there
	 * may be a rumor about every member.
	 */
	private void startProbes() {
		if (this.startingProbes) {
			return;
		}
		this.startingProbes = true;
		try {
			while (!this.queuedForProbe.isEmpty() && this.awaitingProbe.size() < MAX_CONCURRENT_PROBES) {
				MemberUri member = this.queuedForProbe.keySet().iterator().next();
				Report report = Objects.requireNonNull(release(this.queuedForProbe, member));
				if (!isNeeded(report.rumor()) || this.awaitingPing.containsKey(member)) {
					continue;
				}
				if (this.awaitingProbe.put(member, report) == null) {
					this.requests.probe(report.rumor());
				}
				else {
					this.repeated.add(member);
				}
			}
		}
		finally {
			this.startingProbes = false;
		}
	}

	/** Keeps the latest report about a member, and returns whether there was room. */
	private boolean hold(Map<MemberUri, Report> reports, Report report) {
		if (this.bytes >= MAX_BYTES) {
			return false;
		}
		release(reports, report.rumor().uri());
		reports.put(report.rumor().uri(), report);
		this.bytes += report.rumor().bytes();
		return true;
	}

	private @Nullable Report release(Map<MemberUri, Report> reports, MemberUri member) {
		Report report = reports.remove(member);
		this.bytes -= (report != null) ? report.rumor().bytes() : 0;
		return report;
	}

	public void stop() {
		this.awaitingPing.clear();
		this.queuedForProbe.clear();
		this.awaitingProbe.clear();
		this.repeated.clear();
	}

	/**
	 * Provides this node's own observations, which may contradict a reported crash.
	 */
	public interface LocalEvidence {

		/**
		 * Returns whether this node's lifeline (idle TCP connection) to the member is
		 * open.
		 */
		boolean hasIntactLifeline(MemberUri member);

		/** Returns whether this node suspects a fault of its own network. */
		boolean isLocalFaultSuspected();

	}

	/** Contacts the subject of a rumor, and sends the rumor to it. */
	public interface Requests {

		/** Starts a full probe, which ends with {@link #onProbeEnded}. */
		void probe(Rumor rumor);

		/** Sends a final ping, which may end with {@link #onFinalPingUnanswered}. */
		void finalPing(Rumor rumor, boolean isShort);

	}

	/**
	 * A rumor that awaits verification.
	 *
	 * @param rumor the rumor
	 * @param accept applies the rumor
	 */
	private record Report(Rumor rumor, Runnable accept) {
	}

}
