package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link EvictionHistories}. */
class EvictionHistoriesTests {

	private static final long EXPIRY = 600_000;

	private final EvictionHistories histories = new EvictionHistories(0);

	@Test
	void sourceWithAMissingEvictionDoesNotExpire() {
		this.histories.learn(report("prices", 0, 1), 0);
		settleSources(1, 20, 1);
		settleSources(100, 1, 2 * EXPIRY);
		assertThat(this.histories.giveUpMissing(0)).isEqualTo(Map.of("prices", 0L));
	}

	@ParameterizedTest
	@CsvSource({ "599999, 21", "600000, 21", "600001, 17" })
	void sourcesBesideTheLatest16ExpireAfterTenIdleMinutes(long now, int size) {
		settleSources(0, 20, 0);
		settleSources(100, 1, now);
		assertThat(this.histories.size()).isEqualTo(size);
	}

	@Test
	void sourcesExpireAtMostOnceInTenMinutes() {
		settleSources(0, 20, 1000);
		settleSources(100, 1, EXPIRY);
		settleSources(101, 1, 2 * EXPIRY - 1);
		assertThat(this.histories.size()).isEqualTo(22);
		settleSources(102, 1, 2 * EXPIRY);
		assertThat(this.histories.size()).isEqualTo(17);
	}

	@Test
	void evictionsOfAnExpiredSourceStayApplied() {
		expireSourceZeroAfterNumber(3);
		assertThat(LongStream.of(3, 4).mapToObj((number) -> this.histories.isApplied("prices", 0, number)))
			.containsExactly(true, false);
		assertThat(this.histories.isApplied("offers", 0, 3)).isFalse();
		assertThat(this.histories.isApplied("prices", 999, 3)).isFalse();
	}

	@Test
	void evictionsThatArriveAsEventsInOrderAreMergedIntoOneNumber() {
		LongStream.range(0, 3).forEach((previous) -> this.histories.applyAfter(report("prices", 0, previous), 0));
		settleSources(1, 16, 1);
		settleSources(100, 1, 2 * EXPIRY);
		assertThat(this.histories.isApplied("prices", 0, 3)).isTrue();
	}

	@Test
	void furtherEvictionsOfASourceDoNotCountTowardTheLimit() {
		LongStream.rangeClosed(1, 3).forEach((number) -> this.histories.settle(report("prices", 7, number), 0));
		assertThat(this.histories.size()).isOne();
	}

	@Test
	void reportOfAnExpiredSourceNeitherClearsNorRevivesIt() {
		expireSourceZeroAfterNumber(3);
		int size = this.histories.size();
		assertThat(this.histories.skip(report("prices", 0, 3), 2 * EXPIRY)).isEmpty();
		assertThat(this.histories.learn(report("prices", 0, 3), 2 * EXPIRY)).isFalse();
		assertThat(this.histories.size()).isEqualTo(size);
	}

	@Test
	void skippedEvictionIsReportedOnceWithItsTime() {
		assertThat(this.histories.skip(new EvictionReport("prices", 7, 2, 300), 1000)).hasValue(700);
		assertThat(this.histories.skip(new EvictionReport("prices", 7, 2, 300), 1000)).isEmpty();
		assertThat(this.histories.isApplied("prices", 7, 1)).isTrue();
	}

	@Test
	void skippedEvictionThatHasArrivedStillRevealsAnEarlierGap() {
		this.histories.applyAfter(new EvictionReport("prices", 7, 1, 300), 1000);
		assertThat(this.histories.skip(report("prices", 7, 2), 2000)).hasValue(700);
	}

	@Test
	void eachGapIsGivenUpAtItsOwnTime() {
		this.histories.settle(report("prices", 6, 1), 0);
		this.histories.learn(report("prices", 7, 1), 100);
		this.histories.applyAfter(report("prices", 8, 1), 200);
		assertThat(LongStream.of(99, 100, 200, 300).mapToObj(this.histories::giveUpMissing)).containsExactly(Map.of(),
				Map.of("prices", 100L), Map.of("prices", 200L), Map.of());
	}

	@Test
	void latestOfSeveralMissingEvictionsDecides() {
		this.histories.learn(report("prices", 7, 1), 100);
		this.histories.learn(report("prices", 7, 2), 300);
		this.histories.learn(report("prices", 8, 1), 200);
		assertThat(this.histories.giveUpMissing(300)).isEqualTo(Map.of("prices", 300L));
	}

	@Test
	void repeatedReportDoesNotPostponeTheDecision() {
		this.histories.learn(report("prices", 7, 1), 100);
		this.histories.learn(report("prices", 7, 1), 2000);
		assertThat(this.histories.giveUpMissing(100)).containsKey("prices");
	}

	@Test
	void clearEndsTheWaitOnlyForItsCache() {
		List.of("prices", "offers").forEach((cache) -> this.histories.learn(report(cache, 7, 1), 100));
		List.of("prices", "unknown").forEach(this.histories::giveUpAll);
		assertThat(this.histories.giveUpMissing(100)).containsOnlyKeys("offers");
	}

	@Test
	void latestTimeOfACacheIsThatOfAnySource() {
		this.histories.settle(new EvictionReport("prices", 7, 1, 100), 1000);
		this.histories.settle(new EvictionReport("prices", 8, 1, 500), 1000);
		assertThat(this.histories.latestTimeOf("prices")).hasValue(900);
		assertThat(this.histories.latestTimeOf("offers")).isEmpty();
	}

	@Test
	void summaryBeginsWithTheLatestEvictionOfEachCache() {
		List<EvictionReport> reports = List.of(new EvictionReport("prices", 1, 1, 10),
				new EvictionReport("offers", 1, 1, 30), new EvictionReport("users", 1, 1, 40),
				new EvictionReport("prices", 2, 1, 20));
		reports.forEach((report) -> this.histories.settle(report, 1000));
		assertThat(this.histories.summary(1000, 1000)).isEqualTo(reports);
	}

	@ParameterizedTest
	@CsvSource({ "120999, 20", "121000, 16" })
	void summaryHasAllSourcesForTwoMinutesAfterTheirEvictionsBecameKnown(long now, int size) {
		LongStream.range(0, 20)
			.forEach((source) -> this.histories.settle(new EvictionReport("prices", source, 1, 1000), 1000));
		assertThat(this.histories.summary(now, now)).hasSize(size);
	}

	@Test
	void reportOfAnEarlierEvictionDoesNotHideALaterOne() {
		this.histories.settle(report("prices", 7, 1), 0);
		this.histories.markReported(report("prices", 7, 1), 500);
		this.histories.settle(report("prices", 7, 2), 500);
		this.histories.markReported(report("prices", 7, 1), 500);
		assertThat(this.histories.summary(400, 500)).containsExactly(report("prices", 7, 2));
	}

	@Test
	void onlyTheCachesWithTheLatestEvictionsAreKeptAtTheLimit() {
		IntStream.rangeClosed(0, 65_536).forEach((cache) -> this.histories.settle(report("c" + cache, 7, 1), cache));
		assertThat(this.histories.size()).isEqualTo(32_769);
		assertThat(this.histories.latestTimeOf("c0")).as("the latest time that was dropped").hasValue(32_767);
		assertThat(this.histories.latestTimeOf("c32768")).hasValue(32_768);
	}

	@Test
	void onlyTheLatestOfManyLongNamesAreKept() {
		this.histories.settle(report("prices", 7, 1), 0);
		settleLongNames(18);
		assertThat(this.histories.summary(100, 100)).map((report) -> report.cache().replace("n", ""))
			.containsExactly("18", "17", "16", "15", "14", "13", "12", "11", "10", "prices");
	}

	@Test
	void cacheWithoutAHistoryMayHaveHadTheLatestEvictionThatWasDropped() {
		settleLongNames(18);
		assertThat(this.histories.latestTimeOf("prices")).hasValue(9);
	}

	private void settleLongNames(int count) {
		IntStream.rangeClosed(1, count).forEach((i) -> this.histories.settle(report("n".repeat(60_000) + i, 7, 1), i));
	}

	@Test
	void nameThatFitsInNoPacketIsNotKeptButItsSkippedEvictionIsReported() {
		String name = "n".repeat(65_508);
		assertThat(this.histories.skip(report(name, 7, 1), 100)).hasValue(100);
		assertThat(this.histories.isEmpty()).isTrue();
		assertThat(this.histories.latestTimeOf(name)).hasValue(100);
	}

	@Test
	void omittedEvictionIsReportedUnlessItIsAppliedAndCountsForAllCaches() {
		this.histories.settle(report("prices", 7, 1), 0);
		assertThat(this.histories.omit(report("prices", 7, 1), 100)).isEmpty();
		assertThat(this.histories.omit(new EvictionReport("prices", 7, 2, 300), 1000)).hasValue(700);
		assertThat(this.histories.latestTimeOf("offers")).hasValue(700);
	}

	@Test
	void gapsThatCannotExpireAreNotSearchedForEachFurtherSource() {
		LongStream.rangeClosed(0, 65_536).forEach((source) -> this.histories.learn(report("prices", source, 1), 0));
		assertThat(MemoryUse.allocatedBy(() -> this.histories.learn(report("prices", -1, 1), 0))).isLessThan(100_000);
	}

	@Test
	void manyCachesKeepFewerSourcesEachAtTheLimit() {
		IntStream.rangeClosed(0, 65_536).forEach((i) -> this.histories.settle(report("c" + i % 4096, i, 1), i));
		assertThat(this.histories.size()).isEqualTo(32_769);
	}

	private void expireSourceZeroAfterNumber(long number) {
		this.histories.settle(report("prices", 0, number), 0);
		settleSources(1, 16, 1);
		settleSources(100, 1, 2 * EXPIRY);
	}

	private void settleSources(long first, int count, long now) {
		LongStream.range(first, first + count)
			.forEach((source) -> this.histories.settle(report("prices", source, 1), now));
	}

	private static EvictionReport report(String cache, long source, long number) {
		return new EvictionReport(cache, source, number, 0);
	}

}
