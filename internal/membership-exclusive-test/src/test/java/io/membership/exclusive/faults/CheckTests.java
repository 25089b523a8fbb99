package io.membership.exclusive.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.exclusive.faults.CommitLog.Commit;
import io.membership.exclusive.faults.Journal.Entry;
import io.membership.exclusive.faults.Journal.Event;
import io.membership.exclusive.faults.Ledger.Step;
import io.membership.exclusive.faults.RunTable.Row;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Shows that each {@link Check} detects its violation, and accepts the legal histories
 * that resemble it.
 */
class CheckTests {

	private static final long FIRST = 10_000;

	private static final long SECOND = 12_000;

	private final List<Sample> runs = new ArrayList<>();

	private final List<Incident> incidents = new ArrayList<>();

	@Test
	void completedRunsViolateNothing() {
		run(FIRST, 1).finishes(0, 4);
		run(SECOND, 1).finishes(0, 4);
		assertThat(violated(Job.LOOP)).isEmpty();
	}

	@Test
	void committedRunsMustNotOverlap() {
		run(FIRST, 1).finishes(0, 4).start = SECOND - 20;
		run(SECOND, 1).finishes(0, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.OVERLAP);
	}

	@Test
	void commitAfterANewerEpochIsDetected() {
		run(FIRST, 1).finishes(0, 4).newerEpochs = 1;
		assertThat(violated(Job.LOOP)).containsExactly(Check.LATE_COMMIT);
	}

	@Test
	void logMustHaveEveryStep() {
		run(FIRST, 1).finishes(0, 4).isLogged = false;
		assertThat(violated(Job.LOOP)).containsExactly(Check.LATE_COMMIT);
	}

	@Test
	void runWithoutARowIsDetected() {
		run(FIRST, 1).finishes(0, 1).isRecorded = false;
		assertThat(violated(Job.FREQUENT)).containsExactly(Check.UNRECORDED_RUN);
	}

	@Test
	void runThatCommittedMustBeMarked() {
		run(FIRST, 1).finishes(0, 4).committed = false;
		assertThat(violated(Job.LOOP)).containsExactly(Check.WRONG_COMMITTED_FLAG);
	}

	@Test
	void runThatCommittedNothingMustNotBeMarked() {
		run(FIRST, 1).ends(0, 0, Event.THREW, RunTable.FAILED, null).committed = true;
		assertThat(violated(Job.LOOP)).containsExactly(Check.WRONG_COMMITTED_FLAG);
	}

	@Test
	void runWithoutAnOutcomeIsDetected() {
		run(FIRST, 1).ends(0, 2, null, null, null);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNFINISHED_RUN);
	}

	@Test
	void stoppedLoopMustNotCountAsCompleted() {
		run(FIRST, 1).ends(0, 2, Event.STOPPED, RunTable.COMPLETED, null);
		assertThat(violated(Job.LOOP)).containsExactly(Check.WRONG_OUTCOME, Check.LOST_OR_DOUBLE_STEP);
	}

	@Test
	void finishedRunMustNotCountAsFailed() {
		run(FIRST, 1).ends(0, 4, Event.FINISHED, RunTable.FAILED, null);
		assertThat(violated(Job.LOOP)).containsExactly(Check.WRONG_OUTCOME);
	}

	@Test
	void stopForShutdownNeedsAShutdown() {
		run(FIRST, 1).stops(0, 2, RunTable.STOPPED_FOR_SHUTDOWN);
		run(FIRST, 2).finishes(2, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.WRONG_OUTCOME);
	}

	@Test
	void stepThatIsCommittedTwiceIsDetected() {
		run(FIRST, 1).isKilled(0, 2);
		run(FIRST, 2).finishes(1, 3);
		assertThat(violated(Job.RESUMABLE)).containsExactly(Check.LOST_OR_DOUBLE_STEP);
	}

	@Test
	void skippedTriggerTimeMustBeCountedAsMissed() {
		run(FIRST, 1).finishes(0, 4);
		Sample later = run(SECOND + 2000, 1).finishes(0, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNREPORTED_TRIGGER);
		later.missed = 1;
		assertThat(violated(Job.LOOP)).isEmpty();
	}

	@Test
	void cronJobThatStartsLateIsDetected() {
		run(SECOND + 2000, 1).finishes(0, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNREPORTED_TRIGGER);
	}

	@Test
	void cronJobThatNoLongerRunsIsDetected() {
		run(FIRST, 1).finishes(0, 4);
		assertThat(violated(Job.LOOP, SECOND)).containsExactly(Check.UNREPORTED_TRIGGER);
	}

	@Test
	void killedRunThatCommittedMustNotBeRepeated() {
		run(FIRST, 1).isKilled(0, 2);
		assertThat(violated(Job.LOOP)).isEmpty();
		run(FIRST, 2).finishes(2, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNSAFE_REPETITION);
	}

	@Test
	void failedRunMustNotBeRepeated() {
		run(FIRST, 1).ends(0, 0, Event.THREW, RunTable.FAILED, null);
		run(FIRST, 2).finishes(0, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNSAFE_REPETITION);
	}

	@Test
	void repetitionMustHaveTheNextAttemptNumber() {
		run(FIRST, 1).isKilled(0, 0);
		run(FIRST, 1).finishes(0, 4);
		assertThat(violated(Job.LOOP)).contains(Check.UNSAFE_REPETITION);
	}

	@Test
	void secondRetryIsDetected() {
		run(FIRST, 1).isKilled(0, 0);
		run(FIRST, 2).isKilled(0, 0);
		assertThat(violated(Job.LOOP)).isEmpty();
		run(FIRST, 3).finishes(0, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.TOO_MANY_ATTEMPTS);
	}

	@Test
	void stopForShutdownIsResumedWithoutARetry() {
		rollingRestart();
		run(FIRST, 1).isKilled(0, 0);
		run(FIRST, 2).stops(0, 2, RunTable.STOPPED_FOR_SHUTDOWN);
		assertThat(violated(Job.LOOP)).contains(Check.MISSING_REPETITION);
		run(FIRST, 3).finishes(2, 4);
		assertThat(violated(Job.LOOP)).isEmpty();
	}

	@Test
	void killedRunThatCommittedNothingMustBeRepeated() {
		run(FIRST, 1).isKilled(0, 0);
		assertThat(violated(Job.LOOP)).containsExactly(Check.MISSING_REPETITION);
	}

	@Test
	void killedResumableRunMustBeRepeated() {
		run(FIRST, 1).isKilled(0, 2);
		assertThat(violated(Job.RESUMABLE)).containsExactly(Check.MISSING_REPETITION);
	}

	@Test
	void stoppedLoopMustBeRepeatedUnlessItsHolderWasDeclaredGoneFirst() {
		Sample stopped = run(FIRST, 1).stops(0, 2, RunTable.STOPPED);
		assertThat(violated(Job.LOOP)).containsExactly(Check.MISSING_REPETITION);
		stopped.isDeclaredGone = true;
		assertThat(violated(Job.LOOP)).isEmpty();
	}

	@Test
	void fixedDelayCountsFromTheEndOfThePreviousRun() {
		run(FIRST, 1).finishes(0, 3);
		Sample next = run(SECOND, 1).finishes(0, 3);
		assertThat(violated(Job.RESUMABLE)).containsExactly(Check.EARLY_START);
		next.start = SECOND + Sample.DURATION;
		assertThat(violated(Job.RESUMABLE)).isEmpty();
	}

	@Test
	void cronJobMustNotStartBeforeItsTriggerTime() {
		run(FIRST, 1).finishes(0, 4);
		run(SECOND, 1).finishes(0, 4).start = SECOND - 500;
		assertThat(violated(Job.LOOP)).containsExactly(Check.EARLY_START);
	}

	@Test
	void rollingRestartMustNotLeaveATriggerTimeUnfinished() {
		rollingRestart();
		run(FIRST, 1).isKilled(0, 2);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNFINISHED_IN_ROLLING_RESTART);
	}

	@Test
	void rollingRestartMustNotRollBackARun() {
		rollingRestart();
		run(FIRST, 1).ends(0, 0, Event.THREW, RunTable.INTERRUPTED, "lease-lost");
		run(FIRST, 2).finishes(0, 4);
		assertThat(violated(Job.LOOP)).containsExactly(Check.UNFINISHED_IN_ROLLING_RESTART);
	}

	private void rollingRestart() {
		this.incidents.add(new Incident(Incident.ROLLING_RESTART, null, new Interval(FIRST, SECOND), 0));
	}

	private Sample run(long triggerTime, int attempt) {
		Sample run = new Sample(new RunId(triggerTime, attempt, this.runs.size() + 1));
		this.runs.add(run);
		return run;
	}

	private List<Check> violated(Job job) {
		return violated(job, this.runs.get(this.runs.size() - 1).id.triggerTime());
	}

	private List<Check> violated(Job job, long observedUntil) {
		JobHistory history = new JobHistory(job,
				this.runs.stream().filter((run) -> run.isRecorded).map(Sample::row).toList(),
				this.runs.stream().flatMap(Sample::steps).toList(),
				this.runs.stream().flatMap(Sample::journal).toList(),
				this.runs.stream().flatMap(Sample::commits).toList(), new Interval(FIRST, observedUntil),
				this.incidents);
		return Stream.of(Check.values()).filter((check) -> check.violations(history).findAny().isPresent()).toList();
	}

	/** The evidence about one run. It is consistent until a test corrupts a field. */
	private static final class Sample {

		static final long DURATION = 100;

		final RunId id;

		long start;

		int missed;

		int newerEpochs;

		boolean committed;

		boolean isRecorded = true;

		boolean isLogged = true;

		boolean isDeclaredGone;

		private List<Integer> steps = List.of();

		private @Nullable Event end;

		private @Nullable String outcome;

		private @Nullable String reason;

		Sample(RunId id) {
			this.id = id;
			this.start = id.triggerTime() + 2 * DURATION * (id.attempt() - 1);
		}

		Sample finishes(int fromStep, int toStep) {
			return ends(fromStep, toStep, Event.FINISHED, RunTable.COMPLETED, null);
		}

		Sample stops(int fromStep, int toStep, String reason) {
			return ends(fromStep, toStep, Event.STOPPED, RunTable.INTERRUPTED, reason);
		}

		Sample isKilled(int fromStep, int toStep) {
			this.isDeclaredGone = true;
			return ends(fromStep, toStep, null, RunTable.INTERRUPTED, RunTable.HOLDER_GONE);
		}

		Sample ends(int fromStep, int toStep, @Nullable Event end, @Nullable String outcome, @Nullable String reason) {
			this.steps = IntStream.range(fromStep, toStep).boxed().toList();
			this.committed = toStep > fromStep;
			this.end = end;
			this.outcome = outcome;
			this.reason = reason;
			return this;
		}

		Row row() {
			Interval time = new Interval(this.start, this.start + DURATION);
			return new Row(this.id, this.missed, this.committed, time, this.outcome, this.reason,
					this.isDeclaredGone ? time.ended() : 0);
		}

		Stream<Step> steps() {
			return this.steps.stream()
				.map((step) -> new Step(this.id, step,
						new Interval(this.start + 10L * step, this.start + 10L * (step + 1))));
		}

		Stream<Entry> journal() {
			return Stream.concat(Stream.of(new Entry(this.id, Event.BEGAN, this.start)),
					Stream.ofNullable(this.end).map((event) -> new Entry(this.id, event, this.start + DURATION)));
		}

		Stream<Commit> commits() {
			return steps().filter((step) -> this.isLogged)
				.map((step) -> new Commit(this.id.epoch(), this.id.epoch() + this.newerEpochs));
		}

	}

}
