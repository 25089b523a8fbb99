package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.message.Rumor;

/**
 * Finds the way into a mesh, and keeps the mesh in one piece: greets the seeds at the
 * start, and again for ever those that are not alive, less and less often up to every 30
 * seconds, with jitter so that nodes that were started together do not greet together. To
 * stop at the first other member would leave islands: two nodes that found each other
 * would never look for the seed that was not yet up.
 * <p>
 * As long as nobody is missing, that is looked at when a protocol period begins, for
 * which no thread has to wake up. Seeds that have to be looked up are looked up again
 * each time, and every 30 seconds when nobody is missing. They may be very many, so only
 * then it is looked who of them is missing, and some of those are greeted.
 */
final class Joining extends Part {

	/**
	 * Enough for all who look for each other to be one mesh even if each picks others: a
	 * random graph is connected from about ln(N) links per node on.
	 */
	static final int MOST_GREETED = 16;

	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	/**
	 * So much of a pause is left to chance that the many members on either side of a long
	 * partition never all pause at once.
	 */
	private static final double JITTER = 0.5;

	/**
	 * By which part of itself a pause grows while a lone node waits for a name: in a
	 * first deployment that is there any moment.
	 */
	private static final int SLOW_GROWTH = 32;

	private final Consumer<MemberUri> greet;

	private final IntConsumer broadcast;

	private Collection<MemberUri> seeds = List.of();

	private int broadcastPort;

	private Set<MemberUri> found = Set.of();

	private Duration pause = Duration.ZERO;

	private boolean isSearching = true;

	private long searchedNanos;

	private boolean running;

	/** Until when whoever is missing has time to answer. */
	private final Clock.Timer next;

	/**
	 * Creates the joining of one node.
	 * @param greet pings one URI
	 * @param broadcast greets the networks on a UDP port
	 */
	Joining(Context context, Consumer<MemberUri> greet, IntConsumer broadcast) {
		super(context);
		this.greet = greet;
		this.broadcast = broadcast;
		this.next = this.clock.timer();
	}

	/** Looks whether somebody is missing by now. */
	void periodBegins() {
		if (this.running && !this.next.isWaiting() && !isComplete()) {
			begin();
		}
	}

	private boolean isComplete() {
		for (MemberUri seed : this.seeds) {
			if (!isAlive(seed)) {
				return false;
			}
		}
		return this.table.hasCompany() && !isSearchDue();
	}

	/**
	 * Greets seeds, beside those that the environment finds.
	 * @param newBroadcastPort where to greet the networks as well, or 0
	 */
	void begin(Collection<MemberUri> newSeeds, int newBroadcastPort) {
		this.seeds = newSeeds;
		this.broadcastPort = newBroadcastPort;
		this.running = true;
		begin();
	}

	private void begin() {
		List<MemberUri> missing = this.seeds.stream().filter((seed) -> !isAlive(seed)).toList();
		boolean lonely = !this.table.hasCompany();
		boolean dueForMany = lonely || this.isSearching || isSearchDue();
		List<MemberUri> missingFound = dueForMany ? missing(this.found) : List.of();
		this.isSearching = lonely || !missing.isEmpty() || !missingFound.isEmpty();
		try {
			if (this.isSearching || dueForMany) {
				this.searchedNanos = this.environment.nanoTime();
				this.environment.findSeeds(this::found);
			}
			missing.forEach(this.greet);
			someOf(missingFound).forEach(this.greet);
			if (lonely && this.broadcastPort != 0) {
				this.broadcast.accept(this.broadcastPort);
			}
		}
		finally {
			goOn(lonely && this.environment.isNameMissing(missing));
		}
	}

	private boolean isSearchDue() {
		return this.environment.nanoTime() - this.searchedNanos >= LONGEST_PAUSE.toNanos();
	}

	/** Whoever is new is greeted at once, and all of them from the next time on. */
	private void found(Collection<MemberUri> uris) {
		List<MemberUri> fresh = uris.stream().filter((uri) -> !this.found.contains(uri)).toList();
		this.found = new LinkedHashSet<>(uris);
		someOf(missing(fresh)).forEach(this.greet);
	}

	private List<MemberUri> someOf(List<MemberUri> many) {
		Sample<MemberUri> sample = new Sample<>(this.environment.random(), many.size(), many::get);
		List<MemberUri> some = new ArrayList<>();
		while (sample.hasNext() && some.size() < MOST_GREETED) {
			some.add(sample.next());
		}
		return some;
	}

	private void goOn(boolean awaitsName) {
		if (!this.isSearching) {
			this.pause = options().protocolPeriod();
			this.next.cancel();
			return;
		}
		this.pause = longer(this.pause, awaitsName);
		double jitter = 1 - JITTER * this.environment.random().nextDouble();
		this.next.in(Duration.ofNanos((long) (this.pause.toNanos() * jitter)), this::begin);
	}

	/** Returns those that were given, and some of those that were found. */
	Collection<MemberUri> seeds() {
		return Stream.concat(this.seeds.stream(), this.found.stream().limit(MOST_GREETED)).distinct().toList();
	}

	/** Returns the seeds if none of them is alive, and otherwise nothing. */
	List<MemberUri> lost() {
		boolean isAnyThere = Stream.concat(this.seeds.stream(), this.found.stream())
			.anyMatch((seed) -> missing(List.of(seed)).isEmpty());
		return isAnyThere ? List.of() : List.copyOf(seeds());
	}

	boolean isSeed(MemberUri uri) {
		return this.seeds.contains(uri) || this.found.contains(uri);
	}

	/** Whoever was found by an address may be a member by a name. */
	private List<MemberUri> missing(Collection<MemberUri> wanted) {
		return wanted.stream()
			.filter((uri) -> !isAlive(uri) && this.environment.at(uri).stream().noneMatch(this::isAlive))
			.toList();
	}

	private boolean isAlive(MemberUri uri) {
		Rumor known = this.table.get(uri);
		return known != null && known.isAlive();
	}

	private Duration longer(Duration before, boolean awaitsName) {
		Duration more = awaitsName ? before.dividedBy(SLOW_GROWTH) : before;
		return Durations.longer(Durations.shorter(before.plus(more), LONGEST_PAUSE), options().protocolPeriod());
	}

	void stop() {
		this.running = false;
		this.next.cancel();
	}

}
