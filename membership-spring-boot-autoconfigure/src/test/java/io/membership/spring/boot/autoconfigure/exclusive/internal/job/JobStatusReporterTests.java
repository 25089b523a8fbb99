package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.InstanceNames;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.JobRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.JobOffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the next run of an hourly job, as an instance without that job reports it. */
class JobStatusReporterTests {

	private static final Instant NOON = Instant.parse("2026-06-01T12:00:00Z");

	@Test
	void offerFromBeforeTheLatestRunIsNotTheNextRun() {
		assertThat(dueAfterRunAtNoon(RunOutcome.COMPLETED, NOON)).isEqualTo("2026-06-01T13:00:00Z");
	}

	@Test
	void runThatWillBeRepeatedStaysDue() {
		assertThat(dueAfterRunAtNoon(RunOutcome.HOLDER_GONE, NOON)).isEqualTo(NOON);
	}

	@Test
	void laterOfferTakesPrecedenceOverTheStoredSchedule() {
		Instant offered = NOON.plus(Duration.ofMinutes(30));
		assertThat(dueAfterRunAtNoon(RunOutcome.COMPLETED, offered)).isEqualTo(offered);
	}

	private static @Nullable Instant dueAfterRunAtNoon(RunOutcome outcome, Instant offered) {
		long noon = NOON.toEpochMilli();
		RunRecord run = new RunRecord("key", 1,
				RunTrigger.first(noon, RunTrigger.SCHEDULE, 0, InterruptedRunPolicy.DEFAULT), "worker:3301", 1, noon,
				false, noon + 10, outcome);
		JobRow row = new JobRow("key", "payouts", "payouts.pay", "cron 0 0 * * * * Z", null,
				new StoredJobState(0, 0, 0, run));
		JobOffer offer = new JobOffer(JobDefinition.hash("key"), row.description().version(), offered.toEpochMilli());
		SessionRow worker = new SessionRow(1,
				new SessionProfile("worker:3301", 1, Set.of(offer.entry()), Set.of(), null), noon, null,
				Map.of(offer.key(), offer));
		ExclusiveTablesSnapshot snapshot = new ExclusiveTablesSnapshot(noon + 500, Map.of(1L, worker), Map.of(),
				Map.of(), Map.of("key", row), List.of(), Set.of());
		JobStatusReporter reporter = new JobStatusReporter(snapshot, new InstanceNames(snapshot, 2), List.of(),
				(_) -> false, Duration.ofSeconds(30));
		return reporter.jobs("payouts").getFirst().due();
	}

}
