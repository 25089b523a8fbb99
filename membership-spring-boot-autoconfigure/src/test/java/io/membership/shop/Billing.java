package io.membership.shop;

import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.Lease;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/**
 * An exclusive cron job that commits one row for each run.
 */
@Component
@ConditionalOnProperty(name = "spring.application.name", havingValue = "orders")
public class Billing {

	/**
	 * The time between two triggers. It must be longer than a graceful failover, because
	 * the next holder catches up only the latest trigger.
	 */
	public static final int PERIOD_SECONDS = 5;

	private final JdbcTemplate jdbc;

	Billing(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	@Scheduled(cron = "*/" + PERIOD_SECONDS + " * * * * *")
	@Exclusive("billing")
	@Transactional
	void bill() throws InterruptedException {
		this.jdbc.update("INSERT INTO billing VALUES (?)", Lease.current().triggerTime().getEpochSecond());
		// Lets some shutdowns and kills happen during a run
		Thread.sleep(1000);
	}

}
