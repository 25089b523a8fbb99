package io.membership.support;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LogThrottleTests {

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final AtomicLong now = new AtomicLong(Long.MAX_VALUE);

	private final LogThrottle throttle;

	LogThrottleTests() {
		Logger logger = new LoggerContext().getLogger("test");
		logger.addAppender(this.log);
		this.log.start();
		this.throttle = new LogThrottle(logger, this.now::get);
	}

	@Test
	void nextWarningCountsTheSuppressedOnes() {
		for (int second = 0; second <= 10; second++) {
			this.throttle.warn("At {}", second);
			this.now.addAndGet(Duration.ofSeconds(1).toNanos());
		}

		assertThat(this.log.list).extracting(ILoggingEvent::getFormattedMessage)
			.containsExactly("At 0", "At 10 (9 similar messages were suppressed)");
	}

	@Test
	void argumentCannotForgeALineOrFillTheLog() {
		String longest = "x".repeat(LogThrottle.MAX_ARGUMENT_LENGTH);

		this.throttle.warn("{} {}", "a\nERROR b", longest + "y");

		assertThat(this.log.list).extracting(ILoggingEvent::getFormattedMessage)
			.containsExactly("a?ERROR b " + longest + "...");
	}

	@Test
	void lastArgumentIsTheCause() {
		this.throttle.warn("Failed: {}", "topic", new IllegalStateException("reason"));

		assertThat(this.log.list).singleElement().satisfies((line) -> {
			assertThat(line.getFormattedMessage()).isEqualTo("Failed: topic");
			assertThat(line.getThrowableProxy().getMessage()).isEqualTo("reason");
		});
	}

}
