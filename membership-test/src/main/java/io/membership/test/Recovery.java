package io.membership.test;

import java.time.Duration;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;

/**
 * How a {@link NodeMesh} has to get over its troubles: all views are right in time and
 * remain so, and the traffic is idle again.
 */
final class Recovery implements MembershipObserver {

	private static final Duration TICK = Duration.ofMillis(100);

	/** To look at all of a large mesh that is right takes long. */
	private static final Duration GLANCE = Duration.ofSeconds(1);

	/** For so many periods nothing may be wrong again. */
	private static final int CALM_PERIODS = 30;

	/** In so many of these the traffic is counted. */
	private static final int COUNTED_PERIODS = 10;

	/**
	 * A ping and an ACK for each member, and now and then a question to somebody who is
	 * gone.
	 */
	private static final double MOST_DATAGRAMS = 3;

	/**
	 * Where all can compare views; a question to somebody who is gone also has the
	 * payload. Otherwise all datagrams are as full as can be.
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
	 * Waits until all is right, and remains so.
	 * @return how long it was not
	 */
	Duration awaitAllRight() {
		MembershipOptions slowest = this.mesh.slowest();
		Duration patience = patience();
		this.mesh.log("all is well with the network, %d live, and have %s to be right"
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
		this.mesh.log("right after " + took);
		Duration counted = slowest.protocolPeriod().multipliedBy(COUNTED_PERIODS);
		this.mesh.promises().forEach(Promise::awaitSilence);
		// The last news may still get around in the first of two times
		if (IntStream.range(0, 2).noneMatch((time) -> isIdle(counted))) {
			throw this.mesh.failure("Not idle again");
		}
		return took;
	}

	/**
	 * Returns how much longer it may take where some cannot compare views: what is large
	 * comes datagram by datagram, and who has no extensions may have to probe each member
	 * in its turn to find out who is gone.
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

	/** Waits until all views are right, and no longer. */
	void awaitAgreement() {
		awaitAgreement(agreement(), this.mesh.now().plus(patience()));
	}

	/** Waits until all views have been right for some time. */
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
				throw this.mesh.failure("Not right in time: " + wrong);
			}
			this.mesh.run(TICK);
		}
	}

	/** All who know what the others know have little to say. */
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
		this.mesh.log("%.1f datagrams and %.0f bytes per member and period".formatted(eachDatagrams, eachBytes));
		return !isComparing() || (eachDatagrams <= MOST_DATAGRAMS && eachBytes <= MOST_BYTES + largestPayload());
	}

	/** Who is alone has nobody to compare views with, and looks for others. */
	private boolean isComparing() {
		return this.mesh.living().size() > 1 && this.mesh.living()
			.stream()
			.map(Node::membership)
			.allMatch((node) -> node.options().uses(MembershipExtension.VIEW_DIGEST) && !this.mesh.isSelective(node)
					&& !isNearlyFull(node));
	}

	/**
	 * Who refused somebody once compares views again when an eighth of the room is free.
	 */
	private boolean isNearlyFull(Membership node) {
		int most = node.options().maxMembers();
		return this.mesh.living().size() > most - most / 8;
	}

}
