package io.membership.spring.boot.autoconfigure.cache;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A version vector of one cache: for each source, the latest batch of evictions that this
 * instance knows, and the batches that it has not applied. All times are milliseconds on
 * this host's monotonic clock. A batch's time is derived from a reported age without the
 * time in transit, so it can only be too late, which is the safe error. Guarded by
 * {@link EvictionHistories}.
 */
final class EvictionHistory {

	/**
	 * How long a source stays in each summary after this instance has learned of its
	 * batch.
	 */
	static final long RECENT_MILLIS = 120_000;

	/**
	 * The number of further sources in a summary. An instance that lacks an even older
	 * batch has been cut off from this one since before these, and almost always lacks
	 * one of them too.
	 */
	static final int OLDER_SOURCES = 16;

	private final String cache;

	private final long startMillis;

	private final Map<Long, Source> sources = new LinkedHashMap<>();

	EvictionHistory(String cache, long startMillis) {
		this.startMillis = startMillis;
		this.cache = cache;
	}

	String cache() {
		return this.cache;
	}

	boolean contains(long source) {
		return this.sources.containsKey(source);
	}

	/** Adds a source whose batches up to a number were applied before it expired. */
	void add(long source, long settled) {
		this.sources.computeIfAbsent(source, Source::new).settle(settled);
	}

	/**
	 * Records that a batch exists, and returns whether it has just turned out missing.
	 */
	boolean learn(BatchReport batch, long now) {
		long time = now - batch.ageMillis();
		Source source = update(batch, now);
		if (source.isApplied(batch.number())) {
			return false;
		}
		Gap known = source.missing.get(batch.number());
		source.missing.put(batch.number(),
				(known != null) ? new Gap(Math.min(known.batchTime, time), known.noticedAt) : new Gap(time, now));
		return known == null;
	}

	/**
	 * Records that this instance applies the batch after the given one, and returns
	 * whether the given one has just turned out missing.
	 */
	boolean applyAfter(BatchReport previous, long now) {
		boolean isMissing = learn(previous, now);
		Source source = update(previous.next(), now);
		Gap closed = source.missing.remove(previous.number() + 1);
		if (closed != null) {
			// Batches that arrive one by one must not postpone the decision
			source.missing.computeIfPresent(previous.number(),
					(number, gap) -> new Gap(gap.batchTime, Math.min(gap.noticedAt, closed.noticedAt)));
		}
		source.appliedEarly.add(previous.number() + 1);
		source.settle(source.settled);
		return isMissing;
	}

	/** Records that this instance has applied a batch and all before it. */
	void settle(BatchReport batch, long now) {
		update(batch, now).settle(batch.number());
	}

	/**
	 * Stops expecting a batch and all before it.
	 * @return the time of the latest of them that was not applied
	 */
	OptionalLong skip(BatchReport batch, long now) {
		learn(batch, now);
		Source source = update(batch, now);
		Map.Entry<Long, Gap> latest = source.missing.floorEntry(batch.number());
		source.settle(batch.number());
		return (latest != null) ? OptionalLong.of(latest.getValue().batchTime) : OptionalLong.empty();
	}

	boolean isApplied(long source, long number) {
		Source known = this.sources.get(source);
		return known != null && known.isApplied(number);
	}

	private Source update(BatchReport batch, long now) {
		Source source = this.sources.computeIfAbsent(batch.source(), Source::new);
		if (batch.number() > source.latest) {
			source.latest = batch.number();
			source.latestTime = now - batch.ageMillis();
			// What a new instance inherits must not become recent again
			source.learnedAt = (source.latestTime < this.startMillis) ? source.latestTime : now;
			source.reportedAt = Long.MIN_VALUE;
		}
		else if (batch.number() == source.latest) {
			source.latestTime = Math.min(source.latestTime, now - batch.ageMillis());
		}
		return source;
	}

	/**
	 * Stops expecting the batches that were noticed as missing until the given time.
	 * @return the time of the latest of them
	 */
	OptionalLong giveUpMissing(long noticedUntil) {
		LongStream.Builder times = LongStream.builder();
		for (Source source : this.sources.values()) {
			for (Map.Entry<Long, Gap> gap : source.missing.descendingMap().entrySet()) {
				if (gap.getValue().noticedAt <= noticedUntil) {
					times.add(gap.getValue().batchTime);
					source.settle(gap.getKey());
					break;
				}
			}
		}
		return times.build().max();
	}

	boolean isComplete() {
		return this.sources.values().stream().allMatch((source) -> source.missing.isEmpty());
	}

	long latestTime() {
		return this.sources.values().stream().mapToLong((source) -> source.latestTime).max().orElse(Long.MIN_VALUE);
	}

	/**
	 * Removes the sources from which nothing is missing.
	 * @param kept the number of latest sources that stay
	 * @param learnedBefore the time since which a source must have had no batch
	 * @param onRemoved receives each source with its last number
	 */
	void expire(int kept, long learnedBefore, BiConsumer<Long, Long> onRemoved) {
		for (Source source : latestFirst().skip(kept).toList()) {
			if (source.learnedAt < learnedBefore && source.missing.isEmpty()) {
				this.sources.remove(source.id);
				onRemoved.accept(source.id, source.settled);
			}
		}
	}

	private Stream<Source> latestFirst() {
		return this.sources.values()
			.stream()
			.sorted(Comparator.comparingLong((Source source) -> source.latestTime).reversed());
	}

	/**
	 * Records that an event told the cluster of a batch, no earlier than the given time.
	 */
	void markReported(BatchReport batch, long time) {
		Source source = this.sources.get(batch.source());
		if (source != null && source.latest == batch.number()) {
			source.reportedAt = Math.max(source.reportedAt, time);
		}
	}

	/**
	 * Returns the summary, without what some member has reported after the given time.
	 */
	List<BatchReport> summary(long unreportedSince, long now) {
		Map<Boolean, List<Source>> byRecency = latestFirst().filter((source) -> source.latest > 0)
			.collect(Collectors.partitioningBy((source) -> now - source.learnedAt < RECENT_MILLIS));
		return Stream
			.concat(byRecency.getOrDefault(true, List.of()).stream(),
					byRecency.getOrDefault(false, List.of()).stream().limit(OLDER_SOURCES))
			.filter((source) -> source.reportedAt <= unreportedSince)
			.map((source) -> report(source, now))
			.toList();
	}

	private BatchReport report(Source source, long now) {
		return new BatchReport(this.cache, source.id, source.latest, Math.max(0, now - source.latestTime));
	}

	int size() {
		return this.sources.size();
	}

	private record Gap(long batchTime, long noticedAt) {
	}

	private static final class Source {

		private final long id;

		/** The batches that overtook an earlier one. */
		private final NavigableSet<Long> appliedEarly = new TreeSet<>();

		private final NavigableMap<Long, Gap> missing = new TreeMap<>();

		/** The number up to which all batches are applied or given up. */
		private long settled;

		private long latest;

		private long latestTime;

		private long learnedAt;

		private long reportedAt;

		Source(long id) {
			this.id = id;
		}

		boolean isApplied(long number) {
			return number <= this.settled || this.appliedEarly.contains(number);
		}

		void settle(long number) {
			this.settled = Math.max(this.settled, number);
			if (this.appliedEarly.isEmpty() && this.missing.isEmpty()) {
				return;
			}
			while (this.appliedEarly.contains(this.settled + 1)) {
				this.settled++;
			}
			this.appliedEarly.headSet(this.settled, true).clear();
			this.missing.headMap(this.settled, true).clear();
		}

	}

}
