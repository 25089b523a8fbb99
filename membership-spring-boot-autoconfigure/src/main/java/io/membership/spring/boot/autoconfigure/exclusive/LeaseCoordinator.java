package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.sql.DataSource;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

/**
 * This process's part in exclusive work from a start to a stop: its session, and the
 * beats that keep it. Thread-safe.
 */
final class LeaseCoordinator {

	/**
	 * How long a start, a stop, or the first call of some work waits for the database.
	 */
	private static final long PATIENCE_MILLIS = 5000;

	final LeaseStorage storage;

	final ClusterHints hints;

	final Session session;

	final LeaseElection election;

	final Fence fence;

	private final Heartbeat heartbeat;

	private final Collection<WorkState> works;

	private final @Nullable Recovery recovery;

	private final CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();

	private final BooleanSupplier allowed;

	private volatile boolean draining;

	/**
	 * Prepares it.
	 * @param duties a live view
	 */
	LeaseCoordinator(DataSource dataSource, @Nullable Membership node, MembershipExclusiveProperties properties,
			Collection<WorkState> works, @Nullable Recovery recovery, BooleanSupplier allowed, MonotonicClock clock) {
		this.heartbeat = new Heartbeat(clock);
		this.storage = new LeaseStorage(dataSource, properties);
		this.hints = new ClusterHints(node);
		this.session = new Session(this.storage, this.hints, properties.getLease(), clock);
		this.election = new LeaseElection(this.storage, this.session, this.hints, properties.getLease());
		this.fence = new Fence(this.storage, properties.getCommitTimeout());
		this.works = works;
		this.recovery = recovery;
		this.allowed = allowed;
	}

	/** A database that is down stops nothing; one that cannot judge does. */
	void start() {
		this.hints.join((uri) -> {
			if (this.session.snapshot().sessions().values().stream().anyMatch((other) -> other.uri().equals(uri))) {
				wake();
			}
		});
		this.heartbeat.start(this::beat, this.session::close);
		awaitHeartbeat();
		if (this.session.failure() instanceof InvalidMembershipPropertyException refusal) {
			close();
			throw refusal;
		}
	}

	private long beat() {
		boolean wasDraining = this.draining;
		List<WorkState> all = List.copyOf(this.works);
		boolean wasIdle = all.stream().noneMatch(WorkState::isRunning);
		try {
			this.session.renew(this.hints.profile(names(all, this::isOffered), names(all, WorkState::isWanted),
					(this.recovery != null) ? this.recovery.work() : null));
			long untilNext = this.election.settle(all);
			all.stream()
				.filter((duty) -> isOpen() && duty.isHeld() && !duty.isRunning())
				.forEach((duty) -> duty.jobs().forEach(CronJob::catchUp));
			if (this.recovery != null) {
				this.recovery.attend(this);
			}
			this.session.succeeded();
			return untilNext;
		}
		catch (Throwable ex) {
			// A broken connection is replaced at once
			return this.session.failed(ex) ? 0 : Heartbeat.PERIOD_MILLIS / 2;
		}
		finally {
			if (wasDraining) {
				this.hints.withdraw();
				if (wasIdle) {
					this.drained.complete(null);
				}
			}
		}
	}

	private static Set<String> names(List<WorkState> all, Predicate<WorkState> filter) {
		return all.stream().filter(filter).map(WorkState::name).collect(Collectors.toSet());
	}

	private boolean isOffered(WorkState duty) {
		HeldLease heldLease = duty.heldLease();
		if (!isOpen() || (duty.isRunning() && heldLease != null && heldLease.isOver())) {
			// A run that has lost the work may hang, and no other begins beside it
			return false;
		}
		return !duty.isResting() || this.hints.line(duty.name(), this.session.snapshot(), this.session.id())
			.stream()
			.allMatch((other) -> other.id() == this.session.id());
	}

	/** Tells whether runs may begin. */
	boolean isOpen() {
		return !this.draining && this.allowed.getAsBoolean();
	}

	/** Lets a call wait for a beat if that may bring it the work. */
	void askFor(WorkState duty) {
		if (!isOpen() || this.session.problem() != null
				|| (duty.isHeld() && duty.jobs().stream().allMatch((job) -> job.knows(duty.heldLease())))) {
			return;
		}
		if (!duty.isConsidered()) {
			awaitHeartbeat();
			return;
		}
		SessionRow first = this.election.first(duty.name(), this.session.snapshot());
		if (first != null && first.id() == this.session.id()) {
			duty.want();
		}
		if (duty.isWanted() || duty.isHeld() || !this.session.isFresh()) {
			this.heartbeat.awaitNext(Heartbeat.PERIOD_MILLIS);
		}
	}

	void wake() {
		this.heartbeat.wake();
	}

	void awaitHeartbeat() {
		this.heartbeat.awaitNext(PATIENCE_MILLIS);
	}

	/**
	 * Begins no more runs, releases each work when its run has ended, and says when all
	 * have.
	 */
	void drain(Runnable then) {
		this.draining = true;
		wake();
		if (this.works.stream().noneMatch(WorkState::isRunning)) {
			awaitHeartbeat();
			this.drained.complete(null);
		}
		Future<?> unused = this.drained.thenRun(then);
	}

	/** Ends the session. Runs that still last commit nothing more. */
	void close() {
		this.draining = true;
		this.works.forEach(WorkState::lose);
		this.heartbeat.stop(PATIENCE_MILLIS);
		this.hints.withdraw();
		this.drained.complete(null);
	}

}
