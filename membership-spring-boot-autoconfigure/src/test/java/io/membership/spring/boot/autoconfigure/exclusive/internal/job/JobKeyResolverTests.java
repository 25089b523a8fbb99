package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CronTriggerTimes;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.JobRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.JobBinding;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.JobOffer;
import io.membership.spring.boot.autoconfigure.internal.ZonedCronExpression;
import org.junit.jupiter.api.Test;

import org.springframework.scheduling.support.CronExpression;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link JobKeyResolver}. */
class JobKeyResolverTests {

	private static final String LOCK = "accounts";

	private final Map<String, JobRow> rows = new HashMap<>();

	private final Map<List<String>, JobBinding> bindings = new HashMap<>();

	private long now;

	/** The application that has an open session. */
	private String running = "";

	@Test
	void newJobHasTheKeyOfEarlierReleases() {
		assertThat(deploy("shop", job("a"))).containsExactly(job("a").defaultKey());
	}

	@Test
	void onlyJobKeepsItsKeyThroughRenamesAndARollback() {
		List<String> key = deploy("shop", job("a"));
		assertThat(List.of(deploy("shop", job("b", "@hourly")), deploy("shop", job("c")), deploy("shop", job("a"))))
			.containsOnly(key);
	}

	@Test
	void oneOfSeveralJobsKeepsItsKeyOnlyWithItsMethodOrName() {
		List<String> keys = deploy("shop", job("a"), job("b"), job("c"));
		assertThat(deploy("shop", job("a", "@hourly"), job("b").named("bill"), job("c"))).isEqualTo(keys);
		assertThat(deploy("shop", job("a"), job("x").named("bill"), job("y"))).startsWith(keys.get(0), keys.get(1))
			.doesNotContain(keys.get(2));
	}

	@Test
	void addedJobDoesNotTakeTheKeyOfTheOnlyJobEvenWithItsFormerMethod() {
		List<String> key = deploy("shop", job("a"));
		deploy("shop", job("b"));
		assertThat(deploy("shop", job("b"), job("a"))).startsWith(key.get(0)).doesNotHaveDuplicates();
	}

	@Test
	void differentNamesSeparateJobsOfOneMethod() {
		assertThat(deploy("shop", job("a").named("east"))).isNotEqualTo(deploy("shop", job("a").named("west")));
	}

	@Test
	void applicationThatRenamesASharedMethodGetsItsOwnJob() {
		List<String> key = deploy("shop", job("a"));
		assertThat(deploy("billing", job("a"))).isEqualTo(key);
		this.running = "billing";
		assertThat(deploy("shop", job("b"))).isNotEqualTo(key);
	}

	@Test
	void stoppedApplicationGetsItsOwnJobIfTheOtherHasRenamedTheSharedMethod() {
		List<String> key = deploy("shop", job("a"));
		deploy("billing", job("a"));
		assertThat(deploy("shop", job("b"))).isEqualTo(key);
		this.running = "shop";
		assertThat(deploy("billing", job("a"))).isNotEqualTo(key);
	}

	@Test
	void rowOfAnEarlierReleaseIsFoundByItsMethodOrItsCronExpression() {
		addRow(job("a").defaultKey(), job("a"));
		assertThat(List.of(resolve(job("a", "@hourly")), resolve(job("b")))).containsOnly(job("a").defaultKey());
		assertThat(resolve(job("b", "@hourly"))).isNotEqualTo(job("a").defaultKey());
	}

	@Test
	void rowThatAnEarlierReleaseCreatedAfterARollbackIsContinued() {
		deploy("shop", job("a"));
		deploy("shop", job("b"));
		addRow(job("b").defaultKey(), job("b"));
		assertThat(deploy("shop", job("b"))).containsExactly(job("b").defaultKey());
	}

	private List<String> deploy(String application, JobDefinition... jobs) {
		JobKeyResolver resolver = resolver(application);
		List<String> keys = new ArrayList<>();
		for (JobDefinition job : jobs) {
			String key = resolver.resolve(job, jobs.length == 1);
			JobBinding binding = JobBinding.of(application, job, jobs.length == 1, key);
			this.bindings.put(List.of(application, job.method(), job.givenName()), new JobBinding(application,
					binding.method(), binding.givenName(), binding.isOnlyJob(), key, this.now));
			addRow(key, job);
			keys.add(key);
		}
		return keys;
	}

	private String resolve(JobDefinition job) {
		return resolver("shop").resolve(job, true);
	}

	private JobKeyResolver resolver(String application) {
		SessionProfile profile = new SessionProfile("a:1", 1, Set.of(JobOffer.applicationEntry(this.running)), Set.of(),
				null);
		return new JobKeyResolver(application, LOCK,
				new ExclusiveTablesSnapshot(this.now, Map.of(1L, new SessionRow(1, profile, this.now, null, Map.of())),
						Map.of(), Map.of(), Map.copyOf(this.rows), List.copyOf(this.bindings.values()), Set.of()));
	}

	private void addRow(String key, JobDefinition job) {
		this.rows.put(key, new JobRow(key, LOCK, job.name(), job.description().schedule(), null,
				new StoredJobState(++this.now, 0, 0, null)));
	}

	private static JobDefinition job(String method) {
		return job(method, "@daily");
	}

	private static JobDefinition job(String method, String cron) {
		CronTriggerTimes times = CronTriggerTimes
			.of(List.of(new ZonedCronExpression(CronExpression.parse(cron), ZoneOffset.UTC)));
		return JobDefinition.ofMethod(LOCK, method, new CronSchedule(times, Clock.systemUTC()), () -> {
		});
	}

}
