package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.time.Duration;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which part of a time span counts toward the lease of another process. */
class DatabaseOutageLogTests {

	private static final long START = 10_000_000;

	private final DatabaseOutageLog log = new DatabaseOutageLog(Duration.ofSeconds(15));

	@Test
	void outageCountsAsOneHeartbeatPeriod() {
		LongStream.of(0, 1000, 61_000, 62_000).forEach((time) -> this.log.onRenewal(START + time, 1000, false));
		assertThat(this.log.reachableMillis(START, START + 62_000, false)).isEqualTo(3000);
		assertThat(this.log.reachableMillis(START + 30_000, START + 62_000, false)).isEqualTo(1000);
	}

	@ParameterizedTest
	@CsvSource({ "false, false, 60000, 61000", "false, true, 60000, 1000", "true, false, 60000, 1000",
			"false, true, 3600000, 3601000" })
	void timeBeforeTheStartCountsUnlessAnOutageIsLikely(boolean hadFailed, boolean distrustsStart, long before,
			long expected) {
		this.log.onRenewal(START, 1000, hadFailed);
		assertThat(this.log.reachableMillis(START - before, START + 1000, distrustsStart)).isEqualTo(expected);
	}

}
