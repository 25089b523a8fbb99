package io.membership.events;

import java.time.Duration;

import io.membership.MemberUri;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link EventRateLimiter}. */
class EventRateLimiterTests {

	private Duration uptime = Duration.ZERO;

	private final EventRateLimiter limiter = new EventRateLimiter(() -> this.uptime.toNanos());

	@ParameterizedTest
	@ValueSource(ints = { 5, 25 })
	void memberKeepsItsShareOfTwentyFiveEventsPerSecondWhileOthersUseTheWholeRate(int members) {
		for (int second = 0; second < 20; second++) {
			this.uptime = Duration.ofSeconds(second);
			for (int i = 0; i < 100; i++) {
				this.limiter.tryAcquireRemote(MemberUri.of("other", 1 + i % 4), 0);
			}
			int published = 0;
			while (this.limiter.tryAcquireLocal(members)) {
				published++;
			}
			// The first second allows a burst
			if (second > 0) {
				assertThat(published).as("events in second %d", second).isEqualTo(25 / members);
			}
		}
	}

}
