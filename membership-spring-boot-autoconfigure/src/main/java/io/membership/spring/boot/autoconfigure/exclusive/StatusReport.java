package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.Register.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.Register.WorkRow;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.jspecify.annotations.Nullable;

/**
 * Explains to people who has which work, without a statement.
 */
final class StatusReport {

	private final Session own;

	private final Witness witness;

	private final Succession succession;

	private final Register register;

	private final Duration lease;

	StatusReport(Session own, Witness witness, Succession succession, Duration lease) {
		this.own = own;
		this.witness = witness;
		this.succession = succession;
		this.register = own.register();
		this.lease = lease;
	}

	/** Describes the work of this process, and what others hold. */
	List<WorkStatus> of(Set<String> names) {
		return Stream
			.concat(names.stream(),
					this.register.works().keySet().stream().filter((work) -> this.register.holder(work) != null))
			.distinct()
			.sorted()
			.map(this::status)
			.toList();
	}

	private WorkStatus status(String work) {
		WorkRow row = this.register.works().get(work);
		SessionRow holder = this.register.holder(work);
		List<SessionRow> line = this.witness.line(work, this.register, this.own.id());
		String next = line.stream()
			.filter((session) -> !session.equals(holder))
			.map(SessionRow::uri)
			.findFirst()
			.orElse(null);
		String waiting = waiting(work, holder, line);
		return (row == null) ? new WorkStatus(work, null, 0, null, null, next, waiting)
				: new WorkStatus(work, (holder != null) ? holder.uri() : null, row.epoch(),
						Instant.ofEpochMilli(row.since()), row.reason(), next, waiting);
	}

	private String waiting(String work, @Nullable SessionRow holder, List<SessionRow> line) {
		if (this.own.problem() != null) {
			return "unknown: this process cannot use the database";
		}
		if (holder != null && this.register.age(holder) > Absence.LATE_MILLIS) {
			Absence absence = this.witness.absence(holder, this.register);
			return "the holder is " + absence + ", its lease ends in "
					+ Math.max(0, (absence.patience(this.lease) - this.register.age(holder) + 999) / 1000) + " s";
		}
		if (line.stream().allMatch((session) -> session.equals(holder))) {
			return (holder != null) ? "nobody else offers it" : "nobody offers it";
		}
		if (holder == null) {
			return this.succession.isLocked(work) ? "a former holder stands still in a commit"
					: "it is about to take over";
		}
		if (line.get(0).equals(holder)) {
			return "the holder is first in line";
		}
		return (line.get(0).profile().wants().contains(work) || !holder.profile().offers().contains(work))
				? "the holder hands over between two runs" : "it has not asked for the work";
	}

}
