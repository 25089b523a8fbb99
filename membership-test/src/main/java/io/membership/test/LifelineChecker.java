package io.membership.test;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.membership.MemberStatus;

/**
 * Checks the guarantees of lifelines (docs/extensions.md). A lifeline is an idle TCP
 * connection for crash detection. The guarantees are:
 * <ul>
 * <li>If lifelines are enabled, each member keeps lifelines to four other members.</li>
 * <li>If lifelines are disabled, a member has no lifeline sockets.</li>
 * <li>All members detect a killed process quickly.</li>
 * <li>No member is suspected merely because its lifelines break or close.</li>
 * </ul>
 *
 * @param cluster the cluster to check
 */
record LifelineChecker(FaultScenarioCluster cluster) implements GuaranteeChecker {

	private static final int PARTNERS = 4;

	/**
	 * The time allowed for opening lifelines. Opening them normally takes one or two
	 * seconds.
	 */
	private static final Duration CONNECT_TIME = Duration.ofSeconds(3);

	/**
	 * The time allowed for replacing a broken lifeline. It covers the time until TCP
	 * keep-alive detects the dead peer, plus the maximum reconnect backoff.
	 */
	private static final Duration RECONNECT_TIMEOUT = VirtualLifelines.KEEP_ALIVE.plusSeconds(70);

	static InetSocketAddress address(FaultScenarioNode node) {
		return Objects.requireNonNull(node.membership().state().boundAddress());
	}

	@Override
	public void checkInvariants() {
		for (FaultScenarioNode node : this.cluster.running()) {
			if (lifelines().sockets(address(node)) > (hasLifelines(node) ? PARTNERS : 0)) {
				throw this.cluster.failure("Lifelines: too many lifelines at " + node);
			}
		}
	}

	private VirtualLifelines lifelines() {
		return this.cluster.network().lifelines();
	}

	private static boolean hasLifelines(FaultScenarioNode node) {
		return node.options().lifelines() && !node.options().extensions().isEmpty();
	}

	@Override
	public void checkAfterRecovery(SplittableRandom random) {
		List<FaultScenarioNode> running = this.cluster.running();
		if (this.cluster.isStandardSetup() && running.size() > 2
				&& running.stream().allMatch(LifelineChecker::hasLifelines)) {
			FaultScenarioNode node = kill(this.cluster.randomNode(random));
			// The first call kills and restarts the node. Kill the node a second time, to
			// check that it has opened new lifelines after the restart
			closeConnections(kill(node));
		}
	}

	private void awaitLifelines() {
		Duration limit = this.cluster.network().elapsed().plus(RECONNECT_TIMEOUT);
		for (FaultScenarioNode node : this.cluster.running()) {
			while (lifelines().partners(address(node)).size() < Math.min(PARTNERS, this.cluster.running().size() - 1)) {
				if (this.cluster.network().elapsed().compareTo(limit) > 0) {
					throw this.cluster.failure("Lifelines: too few lifelines at " + node);
				}
				this.cluster.run(CONNECT_TIME);
			}
		}
	}

	/**
	 * Kills and restarts a node. The members that have a lifeline to the node must detect
	 * the crash immediately. Gossip must then inform all other members within one
	 * protocol period. A member that last reached the node indirectly takes a crash
	 * report as no proof, and may need the suspect timeout.
	 */
	private FaultScenarioNode kill(FaultScenarioNode node) {
		awaitLifelines();
		boolean sendsPortUnreachable = this.cluster.network().hasRefusalsLeft(node.host().address())
				&& !wasUdpBlocked();
		boolean isReachedIndirectly = this.cluster.running()
			.stream()
			.map((other) -> other.membership().members().get(node.uri()))
			.anyMatch((seen) -> seen != null && seen.via() != null);
		this.cluster.log("lifelines: " + node + " is killed");
		this.cluster.crash(node);
		// Wait as long as the detection may take. A member whose lifeline breaks pings
		// the node, which can take one ack timeout. If the node's host answers with ICMP
		// port unreachable, the member declares the node dead quickly. Otherwise, the
		// member waits for the full suspect timeout.
		this.cluster
			.run(sendsPortUnreachable ? node.options().refusedTimeout().dividedBy(2).plus(node.options().ackTimeout())
					: node.options().suspectTimeout().plus(node.options().protocolPeriod().multipliedBy(2)));
		if (this.cluster.running().stream().noneMatch((other) -> knowsOfDeath(other, node))) {
			throw this.cluster.failure("Lifelines: no member immediately detected the crash of " + node);
		}
		this.cluster.run(node.options().protocolPeriod());
		if (isReachedIndirectly) {
			this.cluster.run(node.options().suspectTimeout());
		}
		for (FaultScenarioNode other : this.cluster.running()) {
			if (!knowsOfDeath(other, node)) {
				throw this.cluster.failure("Lifelines: the crash of " + node + " was not detected by " + other);
			}
		}
		FaultScenarioNode successor = this.cluster.startAgain(node, node.address());
		this.cluster.recovery().awaitStable(CONNECT_TIME);
		return successor;
	}

	/**
	 * Returns whether the observer lists the crashed member as dead, or no longer lists
	 * it at all. A missing entry counts because the observer may already have reaped the
	 * dead member.
	 */
	private static boolean knowsOfDeath(FaultScenarioNode observer, FaultScenarioNode dead) {
		return observer.sees(dead, MemberStatus.DEAD) || observer.membership().member(dead.uri()).isEmpty();
	}

	/**
	 * Returns whether the scenario blocks UDP at any point. After UDP was blocked,
	 * members ignore ICMP port unreachable errors until UDP has worked for a while.
	 * During that time, the members need longer to detect a crash.
	 */
	private boolean wasUdpBlocked() {
		return Stream
			.of(InjectedFault.Kind.BLOCKED_PAIRS, InjectedFault.Kind.BLOCKED_HALVES, InjectedFault.Kind.BLOCKED_ALL,
					InjectedFault.Kind.PROXY_UDP_DROPPED, InjectedFault.Kind.PROXY_UDP_REJECTED)
			.anyMatch(this.cluster::hasFault);
	}

	private void closeConnections(FaultScenarioNode node) {
		awaitLifelines();
		this.cluster.log("lifelines: the lifelines of " + node + " are reset and then disabled");
		lifelines().reset(address(node));
		assertNotSuspected(node);
		node.membership().updateOptions((options) -> options.lifelines(false));
		assertNotSuspected(node);
		node.membership().updateOptions((options) -> options.lifelines(true));
		this.cluster.recovery().awaitStable(CONNECT_TIME);
	}

	private void assertNotSuspected(FaultScenarioNode node) {
		long incarnation = node.membership().myself().incarnation();
		this.cluster.run(CONNECT_TIME);
		if (node.membership().myself().incarnation() != incarnation) {
			throw this.cluster.failure("Lifelines: closed lifelines caused a suspicion of " + node);
		}
	}

}
