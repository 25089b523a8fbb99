package io.membership.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for {@link ErrorReporter}.
 */
class ErrorReporterTests {

	private final AtomicInteger counted = new AtomicInteger();

	private long now = Long.MAX_VALUE;

	private final ErrorReporter failures = new ErrorReporter(this.counted::incrementAndGet, () -> this.now);

	@RegisterExtension
	final CapturedLog log = new CapturedLog(ErrorReporter.class);

	@Test
	void eachErrorIsCounted() {
		for (int i = 0; i < 5; i++) {
			this.failures.report("a test", new IllegalStateException("on purpose"));
		}
		assertThat(this.failures.count()).isEqualTo(5);
		assertThat(this.counted).hasValue(5);
	}

	@Test
	void firstErrorOfAKindIsLoggedWithContextAndStackTrace() {
		for (int i = 0; i < 5; i++) {
			this.failures.report("a test", new IllegalStateException("number " + i));
		}
		assertThat(this.log.messages()).singleElement().asString().isEqualTo("Unexpected error in a test");
		assertThat(this.log.events().get(0).getThrowableProxy().getMessage()).isEqualTo("number 0");
	}

	@Test
	void aKindIsLoggedAgainAfterAMinute() {
		for (int i = 0; i < 100; i++) {
			this.failures.report("a test", new IllegalStateException());
			this.now += Duration.ofSeconds(1).toNanos();
		}
		assertThat(this.log.messages()).hasSize(2);
		assertThat(this.log.messages().get(1))
			.isEqualTo("Unexpected error in a test (59 similar messages were suppressed)");
	}

	@Test
	void errorsFromDifferentLocationsAreDifferentKinds() {
		this.failures.report("a test", new IllegalStateException());
		this.failures.report("a test", new IllegalStateException());
		assertThat(this.log.messages()).hasSize(2);
	}

	@Test
	void stackOverflowsAreOneKindRegardlessOfLocation() {
		for (int depth = 0; depth < 10; depth++) {
			this.failures.report("a test", overflow(depth));
		}
		assertThat(this.log.messages()).hasSize(1);
	}

	@Test
	void kindsBeyondTheLimitShareOneRateLimit() {
		for (int i = 0; i < 3 * ErrorReporter.MAX_KINDS; i++) {
			IllegalStateException error = new IllegalStateException();
			error.setStackTrace(new StackTraceElement[] { new StackTraceElement("Some", "method", "Some.java", i) });
			this.failures.report("a test", error);
		}
		assertThat(this.log.messages()).hasSize(ErrorReporter.MAX_KINDS + 1);
	}

	@Test
	void errorWithoutAStackTraceIsLogged() {
		IllegalStateException error = new IllegalStateException();
		error.setStackTrace(new StackTraceElement[0]);
		this.failures.report("a test", error);
		assertThat(this.log.messages()).hasSize(1);
	}

	@Test
	void errorIsLoggedEvenIfTheCounterThrows() {
		ErrorReporter other = new ErrorReporter(() -> {
			throw new OutOfMemoryError("on purpose");
		});
		assertThatNoException().isThrownBy(() -> other.report("a test", new IllegalStateException()));
		assertThat(other.count()).isEqualTo(1);
		assertThat(this.log.messages()).hasSize(1);
	}

	@Test
	void reportDoesNotThrowIfLoggingFails() {
		AppenderBase<ILoggingEvent> broken = new AppenderBase<>() {
			@Override
			protected void append(ILoggingEvent event) {
				throw new OutOfMemoryError("on purpose");
			}
		};
		broken.start();
		this.log.logger().addAppender(broken);
		try {
			assertThatNoException().isThrownBy(() -> this.failures.report("a test", new IllegalStateException()));
		}
		finally {
			this.log.logger().detachAppender(broken);
		}
		assertThat(this.failures.count()).isEqualTo(1);
	}

	private static StackOverflowError overflow(int depth) {
		return (depth == 0) ? new StackOverflowError() : overflow(depth - 1);
	}

}
