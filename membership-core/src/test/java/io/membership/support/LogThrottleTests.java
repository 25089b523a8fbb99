package io.membership.support;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

class LogThrottleTests {

	@RegisterExtension
	final CapturedLog log = new CapturedLog(LogThrottleTests.class);

	private final AtomicLong now = new AtomicLong(Long.MAX_VALUE);

	private final LogThrottle throttle = new LogThrottle(this.log.logger(), this.now::get);

	@Test
	void nextWarningCountsTheSuppressedOnes() {
		for (int second = 0; second <= 10; second++) {
			this.throttle.warn("At {}", second);
			this.now.addAndGet(Duration.ofSeconds(1).toNanos());
		}

		assertThat(this.log.messages()).containsExactly("At 0", "At 10 (9 similar messages were suppressed)");
	}

	@Test
	void argumentCannotForgeALineOrFillTheLog() {
		String longest = "x".repeat(LogThrottle.MAX_ARGUMENT_LENGTH);

		this.throttle.warn("{} {}", "a\nERROR b", longest + "y");

		assertThat(this.log.messages()).containsExactly("a?ERROR b " + longest + "...");
	}

	@Test
	void lastArgumentIsTheCause() {
		this.throttle.warn("Failed: {}", "topic", new IllegalStateException("reason"));

		assertThat(this.log.events()).singleElement().satisfies((line) -> {
			assertThat(line.getFormattedMessage()).isEqualTo("Failed: topic");
			assertThat(line.getThrowableProxy().getMessage()).isEqualTo("reason");
		});
	}

}
