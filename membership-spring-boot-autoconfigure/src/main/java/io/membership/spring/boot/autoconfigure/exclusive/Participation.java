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
import io.membership.spring.boot.autoconfigure.exclusive.Register.SessionRow;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

/**
 * This process's part in exclusive work from a start to a stop: its session, and the
 * beats that keep it. Thread-safe.
 */
final class Participation {

	/**
	 * How long a start, a stop, or the first call of some work waits for the database.
	 */
	private static final long PATIENCE_MILLIS = 5000;

	final ExclusiveTables tables;

	final Witness witness;

	final Session session;

	final Succession succession;

	final Fence fence;

	private final Beats beats;

	private final Collection<Duty> duties;

	private final @Nullable Inheritance inheritance;

	private final CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();

	private final BooleanSupplier allowed;

	private volatile boolean draining;

	/**
	 * Prepares it.
	 * @param duties a live view
	 */
	Participation(DataSource dataSource, @Nullable Membership node, MembershipExclusiveProperties properties,
			Collection<Duty> duties, @Nullable Inheritance inheritance, BooleanSupplier allowed, MonotonicClock clock) {
		this.beats = new Beats(clock);
		this.tables = new ExclusiveTables(dataSource, properties);
		this.witness = new Witness(node);
		this.session = new Session(this.tables, this.witness, properties.getLease(), clock);
		this.succession = new Succession(this.tables, this.session, this.witness, properties.getLease());
		this.fence = new Fence(this.tables, properties.getCommitTimeout());
		this.duties = duties;
		this.inheritance = inheritance;
		this.allowed = allowed;
	}

	/** A database that is down stops nothing; one that cannot judge does. */
	void start() {
		this.witness.join((uri) -> {
			if (this.session.register().sessions().values().stream().anyMatch((other) -> other.uri().equals(uri))) {
				wake();
			}
		});
		this.beats.start(this::beat, this.session::close);
		awaitBeat();
		if (this.session.failure() instanceof InvalidMembershipPropertyException refusal) {
			close();
			throw refusal;
		}
	}

	private long beat() {
		boolean wasDraining = this.draining;
		List<Duty> all = List.copyOf(this.duties);
		boolean wasIdle = all.stream().noneMatch(Duty::isRunning);
		try {
			this.session.renew(this.witness.profile(names(all, this::isOffered), names(all, Duty::isWanted),
					(this.inheritance != null) ? this.inheritance.work() : null));
			long untilNext = this.succession.settle(all);
			all.stream()
				.filter((duty) -> isOpen() && duty.isHeld() && !duty.isRunning())
				.forEach((duty) -> duty.jobs().forEach(CronJob::catchUp));
			if (this.inheritance != null) {
				this.inheritance.attend(this);
			}
			this.session.succeeded();
			return untilNext;
		}
		catch (Throwable ex) {
			// A broken connection is replaced at once
			return this.session.failed(ex) ? 0 : Beats.PERIOD_MILLIS / 2;
		}
		finally {
			if (wasDraining) {
				this.witness.withdraw();
				if (wasIdle) {
					this.drained.complete(null);
				}
			}
		}
	}

	private static Set<String> names(List<Duty> all, Predicate<Duty> filter) {
		return all.stream().filter(filter).map(Duty::name).collect(Collectors.toSet());
	}

	private boolean isOffered(Duty duty) {
		Tenure tenure = duty.tenure();
		if (!isOpen() || (duty.isRunning() && tenure != null && tenure.isOver())) {
			// A run that has lost the work may hang, and no other begins beside it
			return false;
		}
		return !duty.isResting() || this.witness.line(duty.name(), this.session.register(), this.session.id())
			.stream()
			.allMatch((other) -> other.id() == this.session.id());
	}

	/** Tells whether runs may begin. */
	boolean isOpen() {
		return !this.draining && this.allowed.getAsBoolean();
	}

	/** Lets a call wait for a beat if that may bring it the work. */
	void askFor(Duty duty) {
		if (!isOpen() || this.session.problem() != null
				|| (duty.isHeld() && duty.jobs().stream().allMatch((job) -> job.knows(duty.tenure())))) {
			return;
		}
		if (!duty.isConsidered()) {
			awaitBeat();
			return;
		}
		SessionRow first = this.succession.first(duty.name(), this.session.register());
		if (first != null && first.id() == this.session.id()) {
			duty.want();
		}
		if (duty.isWanted() || duty.isHeld() || !this.session.isFresh()) {
			this.beats.awaitNext(Beats.PERIOD_MILLIS);
		}
	}

	void wake() {
		this.beats.wake();
	}

	void awaitBeat() {
		this.beats.awaitNext(PATIENCE_MILLIS);
	}

	/**
	 * Begins no more runs, releases each work when its run has ended, and says when all
	 * have.
	 */
	void drain(Runnable then) {
		this.draining = true;
		wake();
		if (this.duties.stream().noneMatch(Duty::isRunning)) {
			awaitBeat();
			this.drained.complete(null);
		}
		Future<?> unused = this.drained.thenRun(then);
	}

	/** Ends the session. Runs that still last commit nothing more. */
	void close() {
		this.draining = true;
		this.duties.forEach(Duty::lose);
		this.beats.stop(PATIENCE_MILLIS);
		this.witness.withdraw();
		this.drained.complete(null);
	}

}
