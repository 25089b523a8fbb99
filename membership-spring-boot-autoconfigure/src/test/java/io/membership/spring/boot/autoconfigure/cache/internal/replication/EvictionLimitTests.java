package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests what a receiver does at the limits of its memory and work. */
class EvictionLimitTests {

	private final ReceivingInstance instance = ReceivingInstance.joinedAndFilled();

	private final RemoteSource source = new RemoteSource(7, this.instance.time);

	@Test
	void gapIsNotWaitedForWhileTooManyEventsWait() {
		fillWithEarlyEvents();
		this.source.evict("prices", 1);
		this.instance.receive(padded(this.source.summary()));
		assertThat(this.instance.removals).containsExactly("prices/*");
	}

	@Test
	void eventsWaitAgainOnceTheEarlierOnesHaveEndedTheirWait() {
		fillWithEarlyEvents();
		this.instance.time.pass(4000);
		this.source.evict("prices", 1);
		this.instance.receive(padded(this.source.summary()));
		assertThat(this.instance.removals).isEmpty();
	}

	@Test
	void earlyEventThatCannotWaitIsRepeatedAfterTheClearForItsGap() {
		fillWithEarlyEvents();
		this.source.evict("prices", 1, 2);
		this.source.evict("offers", 1);
		this.instance.receive(padded(this.source.event(2, 3)));
		assertThat(this.instance.removals).containsExactly("prices/2", "offers/1", "prices/*", "prices/2", "offers/1");
	}

	@Test
	void earlyEventDoesNotReplaceOneThatWaits() {
		this.source.evict("prices", 1);
		this.source.evict("offers", "k", "k".repeat(60_000));
		this.instance.receive(this.source.event(2));
		this.instance.receive(this.source.event(2, 3));
		this.instance.removals.clear();
		assertThat(MemoryUse.retainedBy(this.instance)).isLessThan(100_000);
	}

	@Test
	void numbersThatFollowAGapCountAsWaiting() {
		for (int number = 1; number <= 100; number++) {
			this.instance.receive(padded(Map.of(EvictionReport.PREVIOUS,
					EvictionReport.encode(List.of(new EvictionReport("prices", 7, number, 0))))));
		}
		assertThat(this.instance.removals).containsExactly("prices/*");
	}

	@Test
	void eventsThatCloseAGapInOrderDoNotCountAsWaiting() {
		IntStream.rangeClosed(1, 100).forEach((key) -> this.source.evict("prices", key));
		this.instance.receive(this.source.summary());
		IntStream.rangeClosed(1, 100).forEach((key) -> this.instance.receive(padded(this.source.event(key))));
		assertThat(this.instance.removals).doesNotContain("prices/*");
	}

	@Test
	void smallEventsCannotSetMoreThan2048Timers() {
		IntStream.rangeClosed(1, 2049)
			.forEach((number) -> this.instance
				.receive(EvictionReport.summaryOf(List.of(new EvictionReport("prices", 7, number, 0)))));
		assertThat(this.instance.removals).contains("prices/*");
	}

	@Test
	void valueOfAnUnknownTypeCountsAsAWholePacket() {
		assertThat(EvictionEvent.bytesOf(Map.of("prices", List.of(new byte[60_000])))).isGreaterThan(60_000);
	}

	@Test
	void anyNumberOfSkippedEvictionsIsAcceptedWithoutASearchOrARecordForEach() {
		this.instance.entries("tenant-19999").put(1, "old");
		List<EvictionReport> skipped = IntStream.range(0, 20_000)
			.mapToObj((i) -> new EvictionReport("tenant-" + i, 7, 1, 0))
			.toList();
		byte[] request = EvictionRequestCodec.encode(new EvictionBatch(7, 0, 20_000, skipped, List.of(), ""));
		assertThat(Stream.ofNullable(EvictionRequestCodec.decode(request)).map(this.instance::receive))
			.containsExactly(20_000L);
		assertThat(this.instance.removals).containsExactly("tenant-19999/*");
		assertThat(this.instance.searches).isLessThan(50);
		assertThat(this.instance.histories.size()).isZero();
	}

	@Test
	void repeatedReportsOfOneCacheNeedFewSearches() {
		this.instance.entries("tenant-north").put(1, "old");
		this.instance.receive(new EvictionBatch(7, 0, 100,
				IntStream.rangeClosed(1, 100).mapToObj((i) -> new EvictionReport("tenant-north", 7, i, 0)).toList(),
				List.of(), ""));
		assertThat(this.instance.searches).isLessThan(50);
	}

	@Test
	void evictionsFromManyAbsentCachesNeedFewSearches() {
		this.instance.entries("tenant-199").put(1, "old");
		IntStream.range(0, 200).forEach((i) -> this.source.evict("tenant-" + i, 1));
		this.instance.receive(this.source.request(1, 200));
		assertThat(this.instance.removals).containsExactly("tenant-199/1");
		assertThat(this.instance.searches).isLessThan(50);
	}

	@Test
	void keysAreNotDecodedOnceAnUnreadableOneHasClearedTheirCache() {
		Map<String, Object> event = Map.of("prices", Collections.nCopies(2000, "?"));
		this.instance.receive(Map.of("prices", List.of("?")));
		assertThat(MemoryUse.allocatedBy(() -> this.instance.receive(event))).isLessThan(500_000);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 300 })
	void warmUpTracksALimitedNumberOfShortNamesAndDistrustsTheOtherCaches(int length) {
		this.instance.beginWarmUp();
		String prefix = "tenant-" + "n".repeat(length);
		IntStream.range(0, 1100).forEach((i) -> this.source.evict(prefix + i, 1));
		this.instance.receive(this.source.request(1, 1100));
		assertThat(this.instance.decoratorFactory.states().byName().size()).isEqualTo((length == 1) ? 1024 : 2);
		this.instance.cache(prefix + 1099).put(1, "old");
		assertThat(this.instance.entries(prefix + 1099)).isEmpty();
	}

	@Test
	void warmUpKeepsNoNameThatItIgnores() {
		this.instance.beginWarmUp();
		this.source.evict("n".repeat(500_000), 1);
		this.instance.receive(this.source.request(1, 1));
		assertThat(MemoryUse.retainedBy(this.instance)).isLessThan(200_000);
	}

	private void fillWithEarlyEvents() {
		IntStream.range(0, 100).forEach((i) -> {
			RemoteSource early = new RemoteSource(100 + i, this.instance.time);
			early.evict("first", 1);
			early.evict("second", 1);
			this.instance.receive(padded(early.event(2)));
		});
	}

	/** Makes an event as large as a packet can be. */
	private static Map<String, Object> padded(Map<String, Object> event) {
		Map<String, Object> padded = new HashMap<>(event);
		padded.put("membership.trace", "t".repeat(60_000));
		return padded;
	}

}
