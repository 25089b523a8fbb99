package io.membership.exclusive.contract;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.membership.spring.boot.exclusive.Lease;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies lock acquisition and lease renewal on a database server, which has its own
 * clock and time zone.
 */
abstract class LeaseRenewalContract extends DatabaseContract {

	LeaseRenewalContract(TestDatabaseFactory databases) {
		super(databases);
		this.instance.pool.setConnectionInitSql(
				(this.vendor == DatabaseVendor.POSTGRESQL) ? "SET TIME ZONE 'Etc/GMT-12'" : "SET time_zone = '+12:00'");
	}

	@Test
	void oneOfSeveralInstancesThatStartTogetherHoldsTheLockForLongerThanTheLease() {
		TestDatabase own = newDatabase();
		List<ExclusiveJobTestApplication> applications = Stream.generate(
				() -> newInstance(own).with("membership.exclusive.lease=4s", "membership.exclusive.commit-timeout=1s"))
			.limit(4)
			.toList();
		Phaser together = new Phaser(applications.size());
		List<Long> epochs = new CopyOnWriteArrayList<>();
		AtomicBoolean isOver = new AtomicBoolean();
		Consumer<Lease> job = (lease) -> {
			epochs.add(lease.epoch());
			eventually().during(Duration.ofSeconds(5)).until(() -> epochs.size() == 1);
			isOver.set(true);
		};
		List<CompletableFuture<Void>> threads = applications.stream().map((application) -> onAnotherThread(() -> {
			application.start();
			together.arriveAndAwaitAdvance();
			eventually().until(() -> isOver.get() || application.work().run(this.lockName, job));
		})).toList();
		threads.forEach(CompletableFuture::join);
		assertThat(epochs).containsExactly(1L);
	}

	@Test
	void renewalNeedsNoPooledConnectionAndIgnoresTheTimeZone() throws SQLException {
		this.instance.work().processId();
		this.instance.pool.whileExhausted(1, (borrowed) -> {
			long before = System.currentTimeMillis();
			run((lease) -> assertThat(this.database.number("SELECT RENEWED FROM MEMBERSHIP_SESSION"))
				.isBetween(before - 1, System.currentTimeMillis() + 1));
		});
	}

}
