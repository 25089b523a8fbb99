package com.example.shop;

import io.membership.Membership;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.Lease;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

@Component
class ReportJob {

	private static final Logger logger = LoggerFactory.getLogger(ReportJob.class);

	private final Membership membership;

	private final JdbcTemplate jdbc;

	ReportJob(Membership membership, JdbcTemplate jdbc) {
		this.membership = membership;
		this.jdbc = jdbc;
	}

	@Scheduled(cron = "${report.cron:*/10 * * * * *}")
	@Exclusive("report")
	@Transactional
	void write() {
		String triggerTime = String.valueOf(Lease.current().triggerTime());
		String instance = this.membership.myself().uri().toString();
		this.jdbc.update("INSERT INTO report VALUES (?, ?)", triggerTime, instance);
		Integer count = this.jdbc.queryForObject("SELECT COUNT(*) FROM report", Integer.class);
		logger.info("Wrote report {} for {}", count, triggerTime);
	}

}
