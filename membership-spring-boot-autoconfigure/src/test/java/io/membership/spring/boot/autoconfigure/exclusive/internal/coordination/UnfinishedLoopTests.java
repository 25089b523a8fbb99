package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.JobCall;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.RunRecorder;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CallerInvocation;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a crash while a scheduled method is between two calls of a job. */
class UnfinishedLoopTests extends AbstractJobProcessTests {

	private boolean hasReturned;

	private final CallerInvocation loop = () -> !this.hasReturned;

	private final JobProcess process = start();

	private final ExclusiveJob job = this.process.hourlyJob(LOCK);

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void crashBetweenTwoCallsIsReportedOnceAndNotRepeated(boolean nextKeepsLock) {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		this.process.heartbeat().loseSession();
		JobProcess next = start(nextKeepsLock);
		ExclusiveJob same = next.hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("interrupted");
		assertThat(next.heartbeat().run(same)).isFalse();
		assertThat(count(next, RunRecorder.ABANDONED)).isOne();
	}

	@Test
	void crashIsReportedAlthoughItsSessionIsDeletedBeforeTheJobIsKnown() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		this.process.heartbeat().loseSession();
		this.database.advance(60_000);
		JobProcess next = start().heartbeat().heartbeat();
		assertThat(this.database.number("SELECT COUNT(*) FROM MEMBERSHIP_SESSION")).isOne();
		next.hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("interrupted");
	}

	@Test
	void onlyOneOfTwoProcessesReportsTheCrash() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		JobProcess first = startPerRun();
		JobProcess second = startPerRun();
		first.hourlyJob(LOCK);
		second.hourlyJob(LOCK);
		this.process.heartbeat().loseSession();
		second.source.beforeNext(RUN_END, first::heartbeat);
		second.heartbeat();
		assertThat(count(first, RunRecorder.ABANDONED)).isOne();
		assertThat(count(second, RunRecorder.ABANDONED)).isZero();
	}

	@Test
	void resumableLoopIsRepeated() {
		call(new InterruptedRunPolicy(InterruptedRunPolicy.Repetition.ALWAYS, 1), JobProcess.NOTHING);
		this.process.heartbeat().loseSession();
		JobProcess next = start();
		assertThat(next.run(next.hourlyJob(LOCK), (lease) -> assertThat(lease.attempt()).isEqualTo(2))).isTrue();
	}

	@Test
	void renewalDuringALaterCallRevealsACrashRightAfterIt() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		call(InterruptedRunPolicy.DEFAULT, this.process::heartbeat);
		this.process.loseSession();
		start().hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("completed", "interrupted");
	}

	@Test
	void crashRightAfterTheOnlyCallLeavesItCompleted() {
		call(InterruptedRunPolicy.DEFAULT, this.process::heartbeat);
		this.process.loseSession();
		start().hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("completed");
	}

	@Test
	void callerThatDoesOtherWorkAfterItsOnlyCallLeavesItCompleted() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		for (int second = 0; second < 12; second++) {
			this.database.advance(1000);
			this.process.heartbeat();
		}
		this.process.loseSession();
		start().hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("completed");
	}

	@Test
	void crashAfterTheLoopLeavesItCompleted() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		this.process.heartbeat();
		this.hasReturned = true;
		this.process.heartbeat().loseSession();
		start().hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("completed");
	}

	@Test
	void shutdownRightAfterTheLoopLeavesItCompleted() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		this.process.heartbeat();
		this.database.execute("UPDATE MEMBERSHIP_SESSION SET ENDED = 'left'");
		start().hourlyJob(LOCK);
		assertThat(outcomes()).containsExactly("completed");
	}

	@Test
	void loopThatContinuesInANewSessionIsNotInterrupted() {
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		this.process.heartbeat().loseSession();
		this.process.heartbeat().heartbeat();
		call(InterruptedRunPolicy.DEFAULT, JobProcess.NOTHING);
		assertThat(outcomes()).containsExactly("completed", "completed");
	}

	private void call(InterruptedRunPolicy policy, Runnable work) {
		JobCall call = new JobCall(this.job, policy, this.database.millis(), false, this.loop);
		assertThat(this.process.run(call, (_) -> work.run())).isTrue();
	}

}
