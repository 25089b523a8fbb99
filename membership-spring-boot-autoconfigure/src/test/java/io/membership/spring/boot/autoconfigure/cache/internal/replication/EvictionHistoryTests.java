package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EvictionHistoryTests {

	private static final long HOUR = 3_600_000;

	private final EvictionHistory history = new EvictionHistory("prices", 0);

	@Test
	void batchesInAnyOrderLeaveNothingMissing() {
		LongStream.of(2, 0, 3, 1).forEach((previous) -> this.history.applyAfter(batch(1, previous, 0), 0));
		assertThat(this.history.learn(batch(1, 4, 0), 0)).isFalse();
		assertThat(this.history.giveUpMissing(0)).isEmpty();
	}

	@Test
	void nextBatchRevealsAMissingOneOnce() {
		assertThat(this.history.applyAfter(batch(1, 1, 400), 1000)).isTrue();
		assertThat(this.history.giveUpMissing(999)).isEmpty();
		assertThat(this.history.giveUpMissing(1000)).hasValue(600);
		assertThat(this.history.learn(batch(1, 2, 0), 2000)).isFalse();
	}

	@Test
	void earliestReportedTimeCounts() {
		this.history.learn(batch(1, 1, 900), 1000);
		this.history.learn(batch(1, 1, 0), 1000);
		assertThat(this.history.giveUpMissing(1000)).hasValue(100);
	}

	@Test
	void summaryOmitsWhatAnotherMemberHasReportedSince() {
		this.history.applyAfter(batch(1, 0, 0), 0);
		this.history.markReported(batch(1, 1, 0), 500);
		assertThat(this.history.summary(400, 700)).isEmpty();
		assertThat(this.history.summary(600, 700)).containsExactly(batch(1, 1, 700));
	}

	@Test
	void idleSourcesExpireButAreNotMissedAgain() {
		EvictionHistories histories = new EvictionHistories(0);
		LongStream.range(0, 100).forEach((source) -> histories.settle(batch(source, 3, 0), source * HOUR));
		long now = 100 * HOUR;
		assertThat(histories.size()).isEqualTo(EvictionHistory.OLDER_SOURCES + 1);
		assertThat(histories.summary(now, now)).hasSize(EvictionHistory.OLDER_SOURCES);
		assertThat(histories.learn(batch(1, 3, 99 * HOUR), now)).as("an old report is missing").isFalse();
		assertThat(histories.applyAfter(batch(1, 3, 99 * HOUR), now)).as("a source that continues has a gap").isFalse();
		assertThat(histories.learn(batch(2, 4, 90 * HOUR), now)).as("a later eviction is missing").isTrue();
	}

	@Test
	void thousandsOfCachesKeepTheirLatestSourceWithinTheLimit() {
		EvictionHistories histories = new EvictionHistories(0);
		for (int source = 0; source < 20; source++) {
			for (int cache = 0; cache < 4000; cache++) {
				histories.settle(new EvictionReport("cache" + cache, source, 1, 0), source);
			}
			assertThat(histories.size()).isLessThanOrEqualTo(EvictionHistories.MAX_PAIRS);
		}
		assertThat(histories.summary(20, 20).subList(0, 4000)).extracting(EvictionReport::source).containsOnly(19L);
	}

	@Test
	void newInstancePassesOnOnlyTheLatestOfTheOldSources() {
		LongStream.range(0, 100).forEach((source) -> this.history.learn(batch(source, 1, HOUR + source), 0));
		assertThat(this.history.summary(0, 0)).hasSize(EvictionHistory.OLDER_SOURCES).startsWith(batch(0, 1, HOUR));
	}

	@Test
	void batchIsReportedAsMissingAndGivenUpOnlyOnce() {
		assertThat(this.history.applyAfter(batch(1, 0, 0), 0)).isFalse();
		assertThat(this.history.learn(batch(1, 2, 0), 0)).isTrue();
		assertThat(this.history.learn(batch(1, 2, 0), 0)).isFalse();
		assertThat(this.history.giveUpMissing(0)).isPresent();
		assertThat(this.history.learn(batch(1, 2, 0), 0)).isFalse();
		assertThat(this.history.giveUpMissing(0)).isEmpty();
	}

	@Test
	void batchThatArrivesDoesNotPostponeTheDecisionAboutAnEarlierOne() {
		this.history.learn(batch(1, 2, 0), 1000);
		this.history.applyAfter(batch(1, 1, 1500), 2000);
		assertThat(this.history.giveUpMissing(1000)).hasValue(500);
	}

	@Test
	void onlyAReportOfTheLatestBatchMakesItOlder() {
		this.history.learn(batch(1, 2, 0), 1000);
		this.history.learn(batch(1, 2, 300), 1000);
		this.history.learn(batch(1, 2, 0), 1000);
		this.history.learn(batch(1, 1, 900), 1000);
		assertThat(this.history.summary(1000, 1000)).containsExactly(batch(1, 2, 300));
	}

	@Test
	void summaryBeginsWithTheLatestBatchAndRepeatsASimultaneousReport() {
		this.history.learn(batch(1, 1, 500), 1000);
		this.history.learn(batch(2, 1, 100), 1000);
		this.history.learn(batch(3, 0, 0), 1000);
		this.history.markReported(batch(2, 1, 0), 1000);
		assertThat(this.history.summary(1000, 1000)).containsExactly(batch(2, 1, 100), batch(1, 1, 500));
	}

	@Test
	void givingUpSettlesAllEarlierBatchesAndNoLaterOne() {
		LongStream.of(1, 3).forEach((previous) -> this.history.applyAfter(batch(1, previous, 0), 0));
		this.history.giveUpMissing(0);
		assertThat(this.history.giveUpMissing(0)).isEmpty();
		this.history.applyAfter(batch(1, 5, 0), 0);
		this.history.learn(batch(1, 7, 0), 0);
		this.history.giveUpMissing(0);
		assertThat(this.history.learn(batch(1, 8, 0), 0)).isTrue();
	}

	private static EvictionReport batch(long source, long number, long age) {
		return new EvictionReport("prices", source, number, age);
	}

}
