package io.membership.test;

import java.time.Duration;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;

/**
 * Verifies that a {@link NodeMesh} recovers from faults: all member lists converge in
 * time and stay correct, and the traffic returns to the idle level.
 */
final class Recovery implements MembershipObserver {

	private static final Duration TICK = Duration.ofMillis(100);

	/**
	 * The check interval after convergence. It is long because checking a large converged
	 * cluster is expensive.
	 */
	private static final Duration GLANCE = Duration.ofSeconds(1);

	/** The number of periods for which the member lists must stay correct. */
	private static final int CALM_PERIODS = 30;

	/** The number of periods over which idle traffic is measured. */
	private static final int COUNTED_PERIODS = 10;

	/**
	 * The idle limit per member and period: a ping, an ack, and an occasional ping to a
	 * dead member.
	 */
	private static final double MOST_DATAGRAMS = 3;

	/**
	 * The idle limit per member and period, excluding the payload in pings to dead
	 * members. It applies only if all members compare digests; otherwise every packet is
	 * filled to the maximum size.
	 */
	private static final double MOST_BYTES = 600;

	private final NodeMesh mesh;

	private long datagrams;

	private long bytes;

	Recovery(NodeMesh mesh) {
		this.mesh = mesh;
	}

	@Override
	public void sent(MessageType type, int length) {
		this.datagrams++;
		this.bytes += length + Link.HEADERS;
	}

	/**
	 * Waits until the cluster has converged, stays converged and is idle.
	 * @return the time until the cluster converged
	 */
	Duration awaitAllRight() {
		MembershipOptions slowest = this.mesh.slowest();
		Duration patience = patience();
		this.mesh.log("the network is healed; %d running members must converge within %s"
			.formatted(this.mesh.living().size(), patience));
		Duration begin = this.mesh.now();
		Agreement agreement = agreement();
		Duration took = Duration.ZERO;
		Duration calm = Duration.ZERO;
		while (calm.compareTo(slowest.protocolPeriod().multipliedBy(CALM_PERIODS)) < 0) {
			if (!agreement.getAsBoolean()) {
				awaitAgreement(agreement, begin.plus(patience));
				took = this.mesh.now().minus(begin);
				calm = Duration.ZERO;
			}
			this.mesh.run(GLANCE);
			calm = calm.plus(GLANCE);
		}
		this.mesh.log("converged after " + took);
		Duration counted = slowest.protocolPeriod().multipliedBy(COUNTED_PERIODS);
		this.mesh.promises().forEach(Promise::awaitSilence);
		// Measure twice, because the last updates may still be spreading during the first
		// measurement
		if (IntStream.range(0, 2).noneMatch((time) -> isIdle(counted))) {
			throw this.mesh.failure("Traffic did not return to the idle level");
		}
		return took;
	}

	/**
	 * Returns the additional time to converge if some members do not use anti-entropy.
	 * Large payloads then spread one packet at a time, and a member without extensions
	 * may have to probe every member to find the dead members.
	 */
	private Duration patienceWithoutComparison(MembershipOptions slowest, int known) {
		int kilobytes = payloads().sum() / 1000;
		return isComparing() ? Duration.ZERO : slowest.protocolPeriod().multipliedBy(kilobytes + known);
	}

	/** Returns the length of each payload. */
	private IntStream payloads() {
		return this.mesh.living()
			.stream()
			.mapToInt((node) -> String.valueOf(node.membership().myself().payload().getOrDefault(NodeMesh.PAYLOAD, ""))
				.length());
	}

	private int largestPayload() {
		return payloads().max().orElse(0);
	}

	private Duration patience() {
		MembershipOptions slowest = this.mesh.slowest();
		int known = this.mesh.living().stream().mapToInt((node) -> node.membership().members().size()).max().orElse(0);
		return NodeScenario.patience(slowest, known).plus(patienceWithoutComparison(slowest, known));
	}

	Agreement agreement() {
		return new Agreement(this.mesh.living().stream().map(Node::membership).toList(), this.mesh::isSelective)
			.asFarAsTheReferenceCan();
	}

	/**
	 * Waits until all member lists are correct, without checking that they stay correct.
	 */
	void awaitAgreement() {
		awaitAgreement(agreement(), this.mesh.now().plus(patience()));
	}

	/**
	 * Waits until all member lists have been continuously correct for the given time.
	 */
	void awaitCalm(Duration duration) {
		Agreement agreement = agreement();
		Duration end = this.mesh.now().plus(patience());
		Duration since = this.mesh.now();
		while (this.mesh.now().minus(since).compareTo(duration) < 0) {
			if (!agreement.getAsBoolean()) {
				awaitAgreement(agreement, end);
				since = this.mesh.now();
			}
			this.mesh.run(TICK);
		}
	}

	private void awaitAgreement(Agreement agreement, Duration end) {
		String wrong = "";
		while (!agreement.getAsBoolean()) {
			if (!wrong.equals(agreement.toString())) {
				wrong = agreement.toString();
				this.mesh.log(wrong);
			}
			if (this.mesh.now().compareTo(end) > 0) {
				throw this.mesh.failure("The cluster did not converge in time: " + wrong);
			}
			this.mesh.run(TICK);
		}
	}

	/**
	 * Measures the traffic for the given time and returns whether it is at the idle
	 * level.
	 */
	private boolean isIdle(Duration counted) {
		this.datagrams = 0;
		this.bytes = 0;
		this.mesh.run(counted);
		double memberPeriods = this.mesh.living()
			.stream()
			.mapToDouble((node) -> (double) counted.toNanos() / node.membership().options().protocolPeriod().toNanos())
			.sum();
		double eachDatagrams = this.datagrams / memberPeriods;
		double eachBytes = this.bytes / memberPeriods;
		this.mesh.log("%.1f packets and %.0f bytes per member and period".formatted(eachDatagrams, eachBytes));
		return !isComparing() || (eachDatagrams <= MOST_DATAGRAMS && eachBytes <= MOST_BYTES + largestPayload());
	}

	/**
	 * Returns whether all members compare digests of their member lists. A single member
	 * has no peer to compare with and keeps contacting its seeds.
	 */
	private boolean isComparing() {
		return this.mesh.living().size() > 1 && this.mesh.living()
			.stream()
			.map(Node::membership)
			.allMatch((node) -> node.options().uses(MembershipExtension.VIEW_DIGEST) && !this.mesh.isSelective(node)
					&& !isNearlyFull(node));
	}

	/**
	 * Returns whether a member list is nearly full. A node that has rejected a member
	 * resumes anti-entropy only when an eighth of its capacity is free.
	 */
	private boolean isNearlyFull(Membership node) {
		int most = node.options().maxMembers();
		return this.mesh.living().size() > most - most / 8;
	}

}
