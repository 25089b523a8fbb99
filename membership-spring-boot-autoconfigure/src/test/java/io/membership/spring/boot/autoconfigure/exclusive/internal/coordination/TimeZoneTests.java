package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.time.Duration;
import java.time.ZoneOffset;

import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.JobCall;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.RunRecorder;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a cron job on processes in two time zones. The tests begin at 12:00 UTC. */
class TimeZoneTests extends AbstractJobProcessTests {

	private static final String DAILY = "0 0 14 * * *";

	private static final ZoneOffset AHEAD = ZoneOffset.ofHours(1);

	private final JobProcess ahead = start();

	private final JobProcess behind = start();

	@Test
	void processThatStartsAfterTheRunSkipsTheSameLocalTimeAndRunsOnTheNextDay() {
		runAheadAndStop(this.ahead.cronJob(LOCK, DAILY, AHEAD));
		ExclusiveJob job = this.behind.cronJob(LOCK, DAILY, ZoneOffset.UTC);
		advance(1, this.behind);
		assertThat(this.behind.run(job)).isFalse();
		assertThat(job.isWaiting()).isFalse();
		advance(24, this.behind);
		assertThat(this.behind.run(job)).isTrue();
		assertThat(count(this.behind, RunRecorder.MISSED)).isZero();
	}

	@Test
	void runningProcessSkipsTheSameLocalTimeAlthoughItHadStoredItsZone() {
		String inFiveSeconds = "5 0 13 * * *";
		ExclusiveJob first = this.ahead.cronJob(LOCK, inFiveSeconds, AHEAD);
		ExclusiveJob job = this.behind.cronJob(LOCK, inFiveSeconds, ZoneOffset.UTC);
		this.database.advance(5000);
		this.behind.heartbeat();
		this.ahead.heartbeat();
		assertThat(this.database.texts("SELECT SCHEDULE FROM MEMBERSHIP_JOB")).contains("cron " + inFiveSeconds + " Z");
		assertThat(this.ahead.run(first)).isTrue();
		this.ahead.heartbeat().coordinator.close();
		advance(1, this.behind);
		assertThat(job.needsLock(JobCall.of(job, InterruptedRunPolicy.NEVER), true)).isFalse();
		assertThat(this.behind.run(job)).isFalse();
	}

	@Test
	void jobWhoseTimesAgreeInBothZonesSkipsNone() {
		runAheadAndStop(this.ahead.cronJob(LOCK, "@hourly", AHEAD));
		ExclusiveJob job = this.behind.cronJob(LOCK, "@hourly", ZoneOffset.UTC);
		advance(1, this.behind);
		assertThat(this.behind.run(job)).isTrue();
	}

	@Test
	void anotherExpressionInAnotherZoneIsANewSchedule() {
		runAheadAndStop(this.ahead.cronJob(LOCK, DAILY, AHEAD));
		ExclusiveJob job = this.behind.cronJob(LOCK, "0 0 14,20 * * *", ZoneOffset.UTC);
		advance(1, this.behind);
		assertThat(this.behind.run(job)).isTrue();
	}

	private void runAheadAndStop(ExclusiveJob job) {
		advance(1, this.ahead);
		assertThat(this.ahead.run(job)).isTrue();
		this.ahead.heartbeat().coordinator.close();
	}

	private void advance(int hours, JobProcess process) {
		this.database.advance(Duration.ofHours(hours).toMillis());
		process.heartbeat().heartbeat();
	}

}
