package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class RenewalLatencyTests {

	private long now;

	private final RenewalLatency latency = new RenewalLatency(Duration.ofSeconds(15), () -> this.now);

	@ParameterizedTest
	@CsvSource({ "0, 0, 1500", "1000, 0, 5500", "0, 1000, 5500", "2900, 2900, 9000" })
	void timeoutGrowsWithTheSlowerOfTwoRenewals(long previous, long last, long timeout) {
		this.latency.record(previous);
		this.latency.record(last);
		assertThat(this.latency.timeoutMillis()).isEqualTo(timeout);
	}

	@Test
	void slowDatabaseExplainsLateRunsForAMinute() {
		this.latency.record(1000);
		assertThat(this.latency.explainDelay()).isNull();
		this.latency.record(1000);
		this.now = 59_999;
		assertThat(this.latency.explainDelay()).contains("database has been slow");
		this.now = 60_000;
		assertThat(this.latency.explainDelay()).isNull();
	}

}
