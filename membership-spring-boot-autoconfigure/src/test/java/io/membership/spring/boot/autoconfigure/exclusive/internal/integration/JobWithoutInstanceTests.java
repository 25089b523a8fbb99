package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.time.Duration;
import java.time.ZoneOffset;

import io.membership.spring.boot.exclusive.WorkStatus;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests what an instance reports about a job that no running instance has. */
class JobWithoutInstanceTests extends AbstractJobInstanceTests {

	@Test
	void lockStaysListedWithItsLastRunAndItsNextTime() {
		runOnceAndStop();
		Instance observer = observer("storefront");
		assertThat(observer.work.status()).extracting(WorkStatus::holder).singleElement().isNull();
		assertThat(observer.status().lastRun().outcome()).isEqualTo("completed");
		assertThat(observer.status().due()).isEqualTo(this.newYear.atZone(ZoneOffset.UTC).plusYears(1).toInstant());
		assertThat(observer.status().overdue()).isFalse();
	}

	@Test
	void jobBecomesOverdue() {
		deployLongAgoAndStop();
		assertThat(observer("storefront").status().overdue()).isTrue();
	}

	@Test
	void jobThatItsApplicationHasRemovedIsListedOnlyForADay() {
		runOnceAndStop();
		Instance next = observer("inventory");
		assertThat(next.status().due()).isNull();
		this.jdbc.update("DELETE FROM MEMBERSHIP_RUN");
		backdateJob();
		assertThat(next.heartbeat().work.status()).isEmpty();
	}

	@Test
	void decliningInstanceSaysWhyItIsNoCandidate() {
		Instance only = new Instance(Yearly.class, "membership.decline-work=true");
		assertThat(only.heartbeat().work.status()).extracting(WorkStatus::waiting)
			.containsExactly("no instance is a candidate for the lock, and this instance declines work");
	}

	private void runOnceAndStop() {
		Instance inventory = new Instance(Yearly.class, "spring.application.name=inventory");
		inventory.triggerScheduledTasks();
		inventory.awaitRuns(1);
		inventory.context.close();
	}

	private void deployLongAgoAndStop() {
		new Instance(Yearly.class, "spring.application.name=inventory").heartbeat().context.close();
		backdateJob();
	}

	private void backdateJob() {
		this.jdbc.update("UPDATE MEMBERSHIP_JOB SET CREATED = ?",
				this.newYear.minus(Duration.ofDays(400)).toEpochMilli());
	}

	private Instance observer(String application) {
		Instance observer = new Instance(Idle.class, "spring.application.name=" + application);
		observer.work.processId();
		return observer.heartbeat();
	}

}
