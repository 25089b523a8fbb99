package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;

/**
 * Corrects this node's state after its process was paused. After a short pause, suspects
 * get more time to refute. After a missed protocol period, this node stops gossiping its
 * suspicions and pings the suspects.
 * <p>
 * After a pause that outlasts the tombstones of other members, gossip from this node
 * could revive members that the cluster has reaped. This node therefore gossips about a
 * member only after the member has answered, or another node has mentioned it. It pings
 * all members, and marks the unresponsive ones as dead in its own member list only. This
 * procedure is harmless if the wall clock was merely set ahead.
 */
final class Recollection implements Clock.Listener {

	/**
	 * How long received packets are dropped after a long pause. This drains the stale
	 * packets from the receive buffer.
	 */
	private static final Duration DEAF = Duration.ofMillis(100);

	/**
	 * The number of times that unresponsive members are pinged, one protocol period
	 * apart.
	 */
	private static final int ROUNDS = 3;

	/** How many suspects a healthy node pings after a missed protocol period. */
	private static final int MAX_SUSPECTS_PINGED = 16;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Dissemination dissemination;

	private final Reconciliation views;

	private final Consumer<MemberUri> greet;

	private final Asker asker;

	private boolean deaf;

	/**
	 * Creates the pause recovery of one node.
	 * @param greet pings one URI
	 */
	Recollection(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, LocalHealth health,
			MemberTable table, Dissemination dissemination, Reconciliation views, Consumer<MemberUri> greet) {
		this.options = options;
		this.health = health;
		this.table = table;
		this.dissemination = dissemination;
		this.views = views;
		this.greet = greet;
		this.asker = new Asker(scheduler, options, clock, Asker.Pace.MANY, (member) -> !table.isTold(member), greet);
	}

	/**
	 * Returns whether received packets must be dropped because they were queued during a
	 * long pause.
	 */
	boolean isDeaf() {
		return this.deaf;
	}

	@Override
	public void paused(Duration pause) {
		this.table.suspicions().forEach((suspicion) -> suspicion.extend(pause));
	}

	@Override
	public void awoke() {
		this.dissemination.forgetAll((rumor) -> rumor.status() == MemberStatus.SUSPECT);
		this.table.suspicions()
			.stream()
			.limit(MAX_SUSPECTS_PINGED / this.health.multiplier())
			.forEach((suspicion) -> this.greet.accept(suspicion.suspect()));
	}

	/** Marks the state of all other members as stale, and starts verifying it. */
	@Override
	public void overslept() {
		this.deaf = true;
		this.table.forEach(
				(known) -> this.table.note(known.uri(), (notes) -> notes.setStale(!this.table.isSelf(known.uri()))));
		this.dissemination.forgetAll((rumor) -> !this.table.isSelf(rumor.uri()));
		this.views.breakOff();
		this.asker.round(List.of(), DEAF, () -> ask(ROUNDS));
	}

	private void ask(int rounds) {
		this.deaf = false;
		List<Rumor> silent = this.table.all()
			.filter((known) -> !known.isGone() && !this.table.isTold(known.uri()))
			.toList();
		if (rounds > 0) {
			this.asker.round(silent.stream().map(Rumor::uri).toList(), this.options.get().protocolPeriod(),
					() -> ask(rounds - 1));
		}
		else {
			Evidence evidence = Evidence.ofProbe(Cause.PROBE_FAILED, 0, 0, 0);
			silent.forEach((known) -> this.table.adopt(known.as(MemberStatus.DEAD), evidence));
		}
	}

}
