package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.JobCall;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.RunRecorder;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CallerInvocation;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.CannotCreateTransactionException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Tests how a job's earlier runs decide whether an interrupted one is repeated. */
@ExtendWith(OutputCaptureExtension.class)
class JobWithoutTransactionTests extends AbstractJobProcessTests {

	private final JobProcess process = start();

	private final ExclusiveJob job = this.process.hourlyJob(LOCK);

	@Test
	void runThatLosesItsConnectionIsReportedAndNotRepeated(CapturedOutput output) {
		complete(false);
		loseConnection(InterruptedRunPolicy.DEFAULT);
		assertThat(isRepeated()).isFalse();
		assertThat(count(this.process, RunRecorder.ABANDONED)).isOne();
		assertThat(output).containsOnlyOnce("will not be repeated").contains("earlier runs had no transaction");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void crashedRunIsRepeatedOnlyIfAnEarlierOneHasCommitted(boolean hasCommitted, CapturedOutput output) {
		complete(hasCommitted);
		complete(false);
		JobProcess next = start();
		ExclusiveJob same = next.hourlyJob(LOCK);
		this.process.run(this.job, (_) -> {
			this.process.loseSession();
			assertThat(runsOnAnotherThread(() -> next.heartbeat().heartbeat().run(same))).isEqualTo(hasCommitted);
		});
		assertThat(count(next, RunRecorder.ABANDONED)).isEqualTo(hasCommitted ? 0 : 1);
		assertThat(output.getAll().contains("earlier runs had no transaction")).isEqualTo(!hasCommitted);
	}

	@Test
	void firstRunIsRepeated() {
		loseConnection(InterruptedRunPolicy.DEFAULT);
		assertThat(isRepeated()).isTrue();
	}

	@Test
	void failedRunDoesNotShowThatTheJobHasNoTransaction() {
		assertThatRuntimeException().isThrownBy(() -> this.process.run(this.job, (_) -> {
			throw new IllegalStateException("Rolled back");
		}));
		awaitNextHour();
		loseConnection(InterruptedRunPolicy.DEFAULT);
		assertThat(isRepeated()).isTrue();
	}

	@Test
	void resumableRunIsRepeated() {
		complete(false);
		loseConnection(new InterruptedRunPolicy(InterruptedRunPolicy.Repetition.ALWAYS, 1));
		assertThat(isRepeated()).isTrue();
	}

	@Test
	void runThatStopsWhenItIsAskedToIsRepeated() {
		complete(false);
		this.process.run(this.job, (lease) -> {
			this.process.loseSession();
			this.process.heartbeat();
			assertThat(lease.isValid()).isFalse();
		});
		assertThat(isRepeated()).isTrue();
	}

	@Test
	void laterCallsOfALoopDoNotCountAsTransactions() {
		long time = this.database.millis();
		CallerInvocation ended = () -> this.database.millis() == time;
		for (int i = 0; i < 2; i++) {
			this.process.run(new JobCall(this.job, InterruptedRunPolicy.DEFAULT, time, false, ended), (_) -> {
			});
		}
		assertThat(this.database.texts("SELECT COMMITTED FROM MEMBERSHIP_RUN ORDER BY SEQ")).containsExactly("0", "1");
		awaitNextHour();
		loseConnection(InterruptedRunPolicy.DEFAULT);
		assertThat(isRepeated()).isFalse();
	}

	private void complete(boolean commits) {
		assertThat(this.process.run(this.job, (_) -> {
			if (commits) {
				this.process.commit();
			}
		})).isTrue();
		awaitNextHour();
	}

	private void awaitNextHour() {
		this.database.advance(Duration.ofHours(1).toMillis());
		this.process.heartbeat().heartbeat();
	}

	private void loseConnection(InterruptedRunPolicy policy) {
		assertThatRuntimeException().isThrownBy(() -> this.process.run(JobCall.of(this.job, policy), (_) -> {
			throw new CannotCreateTransactionException("The pool is exhausted");
		}));
	}

	private boolean isRepeated() {
		this.process.heartbeat().heartbeat();
		assertThat(outcomes()).last().isEqualTo("interrupted");
		return this.process.run(this.job);
	}

}
