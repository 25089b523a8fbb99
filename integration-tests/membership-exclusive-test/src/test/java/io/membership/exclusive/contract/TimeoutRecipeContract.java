package io.membership.exclusive.contract;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import io.membership.spring.boot.exclusive.JobRun;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the manual's two remedies for the row locks of a former holder: the timeouts, and
 * ending its connection. All timeouts are divided by the same number, so their order
 * stays the same.
 */
abstract class TimeoutRecipeContract extends DatabaseContract {

	private static final int DIVISOR = 5;

	private static final Pattern NUMBER = Pattern.compile("\\d+");

	TimeoutRecipeContract(TestDatabaseFactory databases) {
		super(databases);
	}

	@Test
	void limitForIdleTransactionsLetsTheRepeatedRunCommit() throws IOException {
		TestDatabase own = newDatabase();
		assertRepeatedRunCommits(own, applyTimeouts(own), () -> {
		});
	}

	@Test
	void queryFindsTheConnectionThatAnOperatorMustEnd() throws IOException {
		TestDatabase own = newDatabase();
		String query = read("recipes/idle-transactions-" + this.vendor.platform + ".sql");
		assertRepeatedRunCommits(own, own.url(), () -> {
			// InnoDB refreshes its list of transactions only after 100 ms without a read
			List<Long> ids = eventually().pollInterval(Duration.ofMillis(200))
				.until(() -> own.jdbc.query(query, (row, index) -> row.getLong("id")), (found) -> found.size() == 1);
			own.kill(ids.get(0));
		});
	}

	/** Pauses a holder that has updated a row, and lets another instance take over. */
	private void assertRepeatedRunCommits(TestDatabase target, String url, Runnable duringPause) {
		target.jdbc.update("INSERT INTO line VALUES (0)");
		CompletableFuture<Boolean> hasRow = new CompletableFuture<>();
		CompletableFuture<Boolean> resumption = new CompletableFuture<>();
		ExclusiveJobTestApplication next = startWithJob(url, () -> {
		});
		next.allowLocks(false);
		ExclusiveJobTestApplication former = startWithJob(url, () -> {
			hasRow.complete(true);
			resumption.join();
		});
		try {
			eventually().ignoreExceptions().until(() -> !former.work().requestRun(ScheduledJobs.LOCK, null).isEmpty());
			eventually().until(hasRow::isDone);
			duringPause.run();

			former.allowLocks(false);
			next.allowLocks(true);

			JobRun repeated = eventually().until(() -> next.lastRun(ScheduledJobs.LOCK),
					(run) -> run.attempt() == 2 && run.end() != null);
			assertThat(repeated.outcome()).isEqualTo("completed");
			assertThat(target.number("SELECT id FROM line")).isOne();
		}
		finally {
			resumption.complete(true);
		}
	}

	private ExclusiveJobTestApplication startWithJob(String url, Runnable afterUpdate) {
		ExclusiveJobTestApplication application = newInstance(LibraryVersion.CURRENT, url);
		CompletableFuture<TestTransactions> transactions = new CompletableFuture<>();
		application.withJob(ScheduledJobs.Cron.class, (isValid) -> transactions.join().execute(() -> {
			new JdbcTemplate(application.pool).update("UPDATE line SET id = id + 1");
			afterUpdate.run();
		}));
		transactions.complete(application.start().jdbc());
		return application;
	}

	/** Returns the database's URL with the recipe's options. */
	private String applyTimeouts(TestDatabase target) throws IOException {
		String recipe = "recipes/timeouts-" + this.vendor.name().toLowerCase(Locale.ROOT);
		String url = PropertiesLoaderUtils.loadAllProperties(recipe + ".properties")
			.getProperty("spring.datasource.url", "");
		String options = url.substring(url.indexOf('?') + 1);
		if (this.vendor == DatabaseVendor.POSTGRESQL) {
			target.jdbc.execute(shorten(read(recipe + ".sql")).replace("shop", "root IN DATABASE " + target.name));
		}
		else {
			// The recipe relies on the server's default, which is shortened too
			options += ",innodb_lock_wait_timeout=" + target.number("SELECT @@innodb_lock_wait_timeout");
		}
		return target.url() + "&" + shorten(options);
	}

	private static String read(String resource) throws IOException {
		return new ClassPathResource(resource).getContentAsString(StandardCharsets.UTF_8);
	}

	private static String shorten(String settings) {
		return NUMBER.matcher(settings)
			.replaceAll((number) -> Integer.toString(Integer.parseInt(number.group()) / DIVISOR));
	}

}
