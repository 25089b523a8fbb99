package io.membership.benchmark;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntToLongFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Calls {@link KeyedCounters} from platform threads. It uses no callbacks, for which
 * Hazelcast would need another thread.
 */
final class KeyCallers {

	static final String KEY_PREFIX = "key-";

	/** The number of calls that each asynchronous caller has in flight. */
	private static final int IN_FLIGHT = 32;

	/** The number of waiting callers of all members together. */
	private static final int WAITING_THREADS = 64;

	private final KeyedCounters counters;

	private final int members;

	KeyCallers(KeyedCounters counters, int members) {
		this.counters = counters;
		this.members = members;
	}

	static String key(int index) {
		return KEY_PREFIX + index;
	}

	/** Calls random keys for some time. */
	Calls callRandom(Style style, List<String> keys, Addition addition, Duration time) {
		return switch (style) {
			case ASYNCHRONOUS -> new Calls(sumOverThreads(this.members,
					(member) -> callAsynchronously(member, random(keys, time), addition).calls()), 0);
			case WAITING -> new Calls(sumOverThreads(WAITING_THREADS,
					(thread) -> callAndWait(thread % this.members, random(keys, time), addition)), 0);
			case ONE_REMOTE -> timeEach(
					random(keys.stream().filter((key) -> !this.counters.isOwner(0, key)).toList(), time), addition);
		};
	}

	/** Adds to each key once, and returns the sum of the new values. */
	long addToEach(List<String> keys, Addition addition) {
		return sumOverThreads(this.members, (member) -> {
			List<String> share = keys.subList(keys.size() * member / this.members,
					keys.size() * (member + 1) / this.members);
			return callAsynchronously(member, share.iterator(), addition).sum();
		});
	}

	/** Returns at least one key, so that a round on a stalled machine has a result. */
	private static Iterator<String> random(List<String> keys, Duration time) {
		long deadline = System.nanoTime() + time.toNanos();
		return IntStream.iterate(0, (calls) -> calls == 0 || deadline - System.nanoTime() > 0, (calls) -> calls + 1)
			.mapToObj((_) -> keys.get(ThreadLocalRandom.current().nextInt(keys.size())))
			.iterator();
	}

	private Replies callAsynchronously(int member, Iterator<String> keys, Addition addition) {
		Queue<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
		long calls = 0;
		long sum = 0;
		while (keys.hasNext()) {
			if (inFlight.size() == IN_FLIGHT) {
				sum += inFlight.remove().join();
			}
			inFlight.add(this.counters.add(member, keys.next(), addition));
			calls++;
		}
		return new Replies(calls, sum + inFlight.stream().mapToLong(CompletableFuture::join).sum());
	}

	private long callAndWait(int member, Iterator<String> keys, Addition addition) {
		long calls = 0;
		while (keys.hasNext()) {
			this.counters.addAndWait(member, keys.next(), addition);
			calls++;
		}
		return calls;
	}

	private Calls timeEach(Iterator<String> keys, Addition addition) {
		DoubleStream.Builder nanos = DoubleStream.builder();
		keys.forEachRemaining((key) -> {
			long start = System.nanoTime();
			this.counters.addAndWait(0, key, addition);
			nanos.add((double) (System.nanoTime() - start));
		});
		SampleDistribution delays = SampleDistribution.of(nanos.build());
		return new Calls(delays.size(), (long) delays.median());
	}

	private static long sumOverThreads(int threads, IntToLongFunction caller) {
		List<CompletableFuture<Long>> results = IntStream.range(0, threads)
			.mapToObj((thread) -> CompletableFuture.supplyAsync(() -> caller.applyAsLong(thread),
					Thread.ofPlatform().name("caller-" + thread)::start))
			.toList();
		return results.stream().mapToLong(CompletableFuture::join).sum();
	}

	enum Style {

		/** One thread of each member sends calls, and waits for its oldest one. */
		ASYNCHRONOUS,

		/** Many threads wait for each of their calls, as those of a web server do. */
		WAITING,

		/** One thread calls the keys of other members one at a time, and times them. */
		ONE_REMOTE;

		/** A command names a style by its index in this list. */
		static final List<Style> ALL = List.of(values());

	}

	/**
	 * The confirmed calls of a round.
	 *
	 * @param count their number
	 * @param delayNanos their median delay, or 0 if they were not timed
	 */
	record Calls(long count, long delayNanos) {
	}

	private record Replies(long calls, long sum) {
	}

}
