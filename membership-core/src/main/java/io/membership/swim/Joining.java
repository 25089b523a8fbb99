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
 * Finds the way into a mesh, and keeps the mesh in one piece. Both kinds of greetings
 * come in rounds, less and less often, and with jitter so that nodes that were started
 * together do not greet together. To stop at the first other member would leave islands.
 * <p>
 * <em>Seeds</em> are greeted for ever while they are not alive. As long as nobody is
 * missing, that is looked at when a protocol period begins, for which no thread has to
 * wake up. Those that have to be looked up are looked up again in each round, and every
 * 30 seconds when nobody is missing. They may be very many, so only then it is looked who
 * of them is missing, and some of those are greeted.
 * <p>
 * <em>Contacts</em> are those whom the node knew before it stopped, so that a mesh finds
 * itself after a full outage, without seeds too. They are greeted for some rounds, and
 * for as long as the node is alone.
 * <p>
 * Contacts are not greeted for ever, because many are gone for good; a mesh in which most
 * addresses change during an outage needs a name service. Seeds are few, and cost one
 * PING a round. Only another way for the parts of a mesh to meet would make that
 * needless.
 */
final class Joining {

	/**
	 * Enough for all who look for each other to be one mesh even if each picks others: a
	 * random graph is connected from about ln(N) links per node on.
	 */
	static final int MOST_GREETED = 16;

	/** The same where half of them may be gone, and all rounds greet the same ones. */
	static final int MOST_CONTACTS = 64;

	/** Together half a minute, in which others may start and datagrams be lost. */
	private static final int ROUNDS_IN_COMPANY = 5;

	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	/**
	 * So much of a pause is left to chance that the many members on either side of a long
	 * partition never all pause at once.
	 */
	private static final double JITTER = 0.5;

	private static final double JITTER_OF_CONTACTS = 0.2;

	/**
	 * How a pause grows while a lone node waits for a name: in a first deployment that is
	 * there any moment.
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

	/** When seeds were last looked up, {@code null} before this node joins. */
	private @Nullable Long searchedNanos;

	/**
	 * Creates the joining of one node.
	 * @param greet pings one URI
	 * @param broadcast greets the networks on a UDP port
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
	 * Greets seeds, beside those that the environment finds.
	 * @param newBroadcastPort where to greet the networks as well, or 0
	 */
	void join(Collection<MemberUri> newSeeds, int newBroadcastPort) {
		this.seeds = newSeeds;
		this.broadcastPort = newBroadcastPort;
		this.searchedNanos = this.scheduler.nanoTime();
		greetSeeds();
	}

	/** Looks whether somebody is missing by now. */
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
		this.resolver.findSeeds(this::found);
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

	/** Whoever is new is greeted at once, and all of them from the next round on. */
	private void found(Collection<MemberUri> uris) {
		Set<MemberUri> before = this.found;
		this.found = new LinkedHashSet<>(uris);
		someMissing(uris.stream().filter((uri) -> !before.contains(uri))).forEach(this.greet);
	}

	private List<MemberUri> someMissing(Stream<MemberUri> uris) {
		return some(uris.filter(this::isMissing).toList(), MOST_GREETED);
	}

	/** Returns those that were given, and some of those that were found. */
	Collection<MemberUri> seeds() {
		return Stream.concat(this.seeds.stream(), this.found.stream().limit(MOST_GREETED)).distinct().toList();
	}

	/** Returns the seeds if none of them is alive, and otherwise nothing. */
	List<MemberUri> lost() {
		boolean areLost = Stream.concat(this.seeds.stream(), this.found.stream()).allMatch(this::isMissing);
		return areLost ? List.copyOf(seeds()) : List.of();
	}

	boolean isSeed(MemberUri uri) {
		return this.seeds.contains(uri) || this.found.contains(uri);
	}

	/** Whoever was found by an address may be a member by a name. */
	private boolean isMissing(MemberUri uri) {
		return !isAlive(uri) && this.resolver.at(uri).stream().noneMatch(this::isAlive);
	}

	private boolean isAlive(MemberUri uri) {
		return this.table.is(uri, MemberStatus.ALIVE);
	}

	// Contacts

	/** Greets those whom the node knew; if they are many, some of them. */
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

	/** Returns whom this node still looks for. */
	Collection<MemberUri> contacts() {
		return this.contacts;
	}

	/** Draws up to the given number of URIs, in random order. */
	private List<MemberUri> some(List<MemberUri> uris, int limit) {
		return new Sample<>(this.scheduler.random(), uris.size(), uris::get).some(limit, (any) -> true);
	}

	private Duration jittered(Duration pause, double jitter) {
		return Duration.ofNanos((long) (pause.toNanos() * (1 - jitter * this.scheduler.random().nextDouble())));
	}

}
