package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.support.Backoff;
import io.membership.support.Sample;

/**
 * Joins a cluster by contacting seeds and previously known members, and reconnects the
 * cluster after a network partition. Attempts run in rounds with exponential backoff.
 * Jitter keeps nodes that started together from retrying together. The attempts continue
 * after the first member has answered, because stopping there could leave separate groups
 * of members.
 * <p>
 * <em>Seeds</em> are retried indefinitely while they are not alive. They are few, and
 * cost one PING per round. While all seeds are alive, they are checked at the start of
 * each protocol period, which needs no extra timer. Discovered seeds, such as those from
 * DNS, are looked up again in each round, or every 30 seconds while none is missing. They
 * can be numerous, so they are checked only at those times, and only a sample of the
 * missing ones is contacted.
 * <p>
 * <em>Contacts</em> are the members that this node knew before it restarted. They let a
 * cluster form again after a full outage, even without seeds. They are retried for a few
 * rounds, and after that only while this node is alone, because many of them never
 * return. A cluster in which most addresses change during an outage needs seeds from a
 * name service.
 */
final class Joining {

	/**
	 * The maximum number of discovered seeds to contact in one round. This is enough to
	 * form one cluster even if each node picks different seeds, because a random graph is
	 * connected at about ln(N) links per node.
	 */
	static final int MOST_GREETED = 16;

	/**
	 * The maximum number of contacts. It is higher than the limit for seeds, because half
	 * of the contacts may be down and every round uses the same sample.
	 */
	static final int MOST_CONTACTS = 64;

	/**
	 * The minimum number of rounds for contacts. They span about 30 seconds, which allows
	 * for members that start later and for lost packets.
	 */
	private static final int ROUNDS_IN_COMPANY = 5;

	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	/**
	 * The random fraction of each delay. It is large so that, during a long network
	 * partition, some member is always about to retry.
	 */
	private static final double JITTER = 0.5;

	private static final double JITTER_OF_CONTACTS = 0.2;

	/**
	 * The backoff factor while a lone node waits for a seed's name to resolve. It is
	 * small because in a first deployment the name can appear at any moment.
	 */
	private static final double SLOW_GROWTH = 33.0 / 32;

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final MemberTable table;

	private final Consumer<MemberUri> greet;

	private final IntConsumer broadcast;

	private final Asker seedAsker;

	private final Asker contactAsker;

	private final Backoff pauses;

	private Collection<MemberUri> seeds = List.of();

	private Set<MemberUri> found = Set.of();

	private List<MemberUri> contacts = List.of();

	private int broadcastPort;

	private boolean isSearching = true;

	/** The time of the last seed lookup, or {@code null} before this node joins. */
	private @Nullable Long searchedNanos;

	/**
	 * Creates the joiner of one node.
	 * @param greet pings one URI
	 * @param broadcast broadcasts a ping to a UDP port on the local networks
	 */
	Joining(Scheduler scheduler, AddressResolver resolver, Supplier<MembershipOptions> options, Clock clock,
			MemberTable table, Consumer<MemberUri> greet, IntConsumer broadcast) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.table = table;
		this.greet = greet;
		this.broadcast = broadcast;
		this.seedAsker = new Asker(scheduler, options, clock, Asker.Pace.MANY, (seed) -> !isAlive(seed), greet);
		this.contactAsker = new Asker(scheduler, options, clock, Asker.Pace.ONE_BY_ONE, table::isStranger, greet);
		this.pauses = new Backoff(scheduler::nanoTime, () -> options.get().protocolPeriod(), () -> LONGEST_PAUSE);
	}

	// Seeds

	/**
	 * Starts contacting the given seeds, in addition to discovered seeds.
	 * @param newBroadcastPort a UDP port to broadcast to as well, or 0 for none
	 */
	void join(Collection<MemberUri> newSeeds, int newBroadcastPort) {
		this.seeds = newSeeds;
		this.broadcastPort = newBroadcastPort;
		this.searchedNanos = this.scheduler.nanoTime();
		greetSeeds();
	}

	/** Checks for missing seeds, unless a round is in progress. */
	void periodBegins() {
		if (!this.seedAsker.isBusy()) {
			greetSeeds();
		}
	}

	private void greetSeeds() {
		if (this.searchedNanos == null) {
			return;
		}
		long now = this.scheduler.nanoTime();
		boolean lonely = !this.table.hasCompany();
		List<MemberUri> missing = new ArrayList<>();
		for (MemberUri seed : this.seeds) {
			if (!isAlive(seed)) {
				missing.add(seed);
			}
		}
		if (lonely || this.isSearching || !missing.isEmpty() || now - this.searchedNanos >= LONGEST_PAUSE.toNanos()) {
			this.searchedNanos = now;
			search(missing, lonely);
		}
	}

	private void search(List<MemberUri> missing, boolean lonely) {
		List<MemberUri> greeted = this.found.isEmpty() ? missing
				: Stream.concat(missing.stream(), someMissing(this.found.stream()).stream()).toList();
		this.isSearching = lonely || !greeted.isEmpty();
		this.resolver.findSeeds(this::onSeedsDiscovered);
		if (!this.isSearching) {
			this.pauses.reset().next();
			return;
		}
		boolean awaitsName = lonely && this.resolver.isNameMissing(missing);
		Duration pause = awaitsName ? this.pauses.next(SLOW_GROWTH) : this.pauses.next();
		this.seedAsker.round(greeted, jittered(pause, JITTER), this::greetSeeds);
		if (lonely && this.broadcastPort != 0) {
			this.broadcast.accept(this.broadcastPort);
		}
	}

	/**
	 * Handles the result of a seed lookup. New seeds are contacted immediately, and the
	 * others in the next round.
	 */
	private void onSeedsDiscovered(Collection<MemberUri> uris) {
		Set<MemberUri> before = this.found;
		this.found = new LinkedHashSet<>(uris);
		someMissing(uris.stream().filter((uri) -> !before.contains(uri))).forEach(this.greet);
	}

	private List<MemberUri> someMissing(Stream<MemberUri> uris) {
		return some(uris.filter(this::isMissing).toList(), MOST_GREETED);
	}

	/** Returns the configured seeds and a limited number of the discovered seeds. */
	Collection<MemberUri> seeds() {
		return Stream.concat(this.seeds.stream(), this.found.stream().limit(MOST_GREETED)).distinct().toList();
	}

	/** Returns the seeds if none of them is alive, and otherwise an empty list. */
	List<MemberUri> lost() {
		boolean areLost = Stream.concat(this.seeds.stream(), this.found.stream()).allMatch(this::isMissing);
		return areLost ? List.copyOf(seeds()) : List.of();
	}

	boolean isSeed(MemberUri uri) {
		return this.seeds.contains(uri) || this.found.contains(uri);
	}

	/**
	 * Returns whether no alive member has this address. A seed that was discovered by IP
	 * address may be a member under a host name.
	 */
	private boolean isMissing(MemberUri uri) {
		return !isAlive(uri) && this.resolver.at(uri).stream().noneMatch(this::isAlive);
	}

	private boolean isAlive(MemberUri uri) {
		return this.table.is(uri, MemberStatus.ALIVE);
	}

	// Contacts

	/** Starts contacting previously known members, or a sample if there are many. */
	void rejoin(Collection<MemberUri> known) {
		this.contacts = some(List.copyOf(known), MOST_CONTACTS);
		greetContacts(ROUNDS_IN_COMPANY,
				new Backoff(this.scheduler::nanoTime, () -> Duration.ofSeconds(1), () -> LONGEST_PAUSE));
	}

	private void greetContacts(int rounds, Backoff backoff) {
		if (rounds <= 0 && this.table.hasCompany()) {
			this.contacts = List.of();
		}
		else if (!this.contacts.isEmpty()) {
			this.contactAsker.round(this.contacts, jittered(backoff.next(), JITTER_OF_CONTACTS),
					() -> greetContacts(rounds - 1, backoff));
		}
	}

	/**
	 * Returns the previously known members that this node is still trying to contact.
	 */
	Collection<MemberUri> contacts() {
		return this.contacts;
	}

	/** Returns a random sample of up to {@code limit} URIs. */
	private List<MemberUri> some(List<MemberUri> uris, int limit) {
		return new Sample<>(this.scheduler.random(), uris.size(), uris::get).some(limit, (any) -> true);
	}

	private Duration jittered(Duration pause, double jitter) {
		return Duration.ofNanos((long) (pause.toNanos() * (1 - jitter * this.scheduler.random().nextDouble())));
	}

}
