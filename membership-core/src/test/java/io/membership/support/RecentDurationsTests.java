package io.membership.support;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RecentDurations}. */
class RecentDurationsTests {

	private final RecentDurations durations = new RecentDurations();

	@Test
	void missingSamplesCountAsZero() {
		assertThat(this.durations.longest()).isZero();
		add(5);
		assertThat(this.durations.longest()).hasMillis(5);
		assertThat(this.durations.secondLongest()).isZero();
	}

	@Test
	void samplesAreRankedByLength() {
		add(3, 9, 1, 7);
		assertThat(this.durations.longest()).hasMillis(9);
		assertThat(this.durations.secondLongest()).hasMillis(7);
	}

	@Test
	void theNinthSampleReplacesTheOldest() {
		add(9, 1, 2, 3, 4, 5, 6, 7);
		assertThat(this.durations.longest()).hasMillis(9);
		add(1);
		assertThat(this.durations.longest()).hasMillis(7);
	}

	private void add(int... millis) {
		for (int sample : millis) {
			this.durations.add(Duration.ofMillis(sample));
		}
	}

}
