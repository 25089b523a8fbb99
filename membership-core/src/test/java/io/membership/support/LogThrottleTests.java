package io.membership.support;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.event.Level;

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

	@Test
	void onceLogsOnlyTheFirstLineWhateverItsLevel() {
		LogThrottle.Once once = LogThrottle.once(this.log.logger());

		once.log(Level.ERROR, "First {}", 1);
		once.warn("Second {}", 2);

		assertThat(this.log.events()).map(Object::toString).containsExactly("[ERROR] First 1");
	}

	@Test
	void oncePerKeyLogsTheFirstLineOfEachKey() {
		LogThrottle.OncePerKey<String> once = LogThrottle.oncePerKey(this.log.logger());

		once.warn("a", "First {}", 1);
		once.log("b", Level.ERROR, "Second {}", 2);
		once.warn("a", "Third {}", 3);

		assertThat(this.log.events()).map(Object::toString).containsExactly("[WARN] First 1", "[ERROR] Second 2");
	}

	@Test
	void keyThatHasNotOccurredForTheLongestTimeIsForgottenAboveTheLimit() {
		LogThrottle.OncePerKey<String> once = LogThrottle.oncePerKey(this.log.logger(), 2);

		for (String key : List.of("a", "b", "a", "c", "a", "b")) {
			once.warn(key, "{}", key);
		}

		assertThat(this.log.messages()).containsExactly("a", "b", "c", "b");
	}

	@Test
	void argumentOfASingleWarningCannotForgeALine() {
		LogThrottle.once(this.log.logger()).warn("{}", "a\nb");
		LogThrottle.oncePerKey(this.log.logger()).warn("key", "{}", "c\nd");

		assertThat(this.log.events()).map(Object::toString).containsExactly("[WARN] a?b", "[WARN] c?d");
	}

	@Test
	void frequentKeyDoesNotHideAnother() {
		LogThrottle.PerKey throttles = LogThrottle.perKey(this.log.logger());
		List.of("a", "a", "b").forEach((key) -> throttles.of(key).error("Failed: {}", key));
		assertThat(this.log.events()).map(Object::toString).containsExactly("[ERROR] Failed: a", "[ERROR] Failed: b");
	}

	@Test
	void keysBeyondTheLimitShareAThrottle() {
		LogThrottle.PerKey throttles = LogThrottle.perKey(this.log.logger());
		for (int key = 0; key < 2 * LogThrottle.PerKey.MAX_KEYS; key++) {
			throttles.of("key" + key).warn("Failed");
		}
		assertThat(this.log.messages()).hasSize(LogThrottle.PerKey.MAX_KEYS + 1);
	}

	@Test
	void exceptionsFromDifferentPlacesHaveTheirOwnThrottles() {
		LogThrottle.PerKey throttles = LogThrottle.perKey(this.log.logger());
		for (int round = 0; round < 2; round++) {
			throttles.of(new IllegalStateException("round " + round)).warn("First");
			throttles.of(new IllegalStateException("round " + round)).warn("Second");
		}
		assertThat(this.log.messages()).containsExactly("First", "Second");
	}

}
