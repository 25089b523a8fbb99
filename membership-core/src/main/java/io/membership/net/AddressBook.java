package io.membership.net;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import io.membership.MemberUri;

/**
 * The addresses behind URIs. Looking up a name blocks, so that happens on threads of its
 * own; everything else happens on the owner's thread. An address is kept while a name
 * server fails. As long as it is uncertain where somebody is ({@link Whereabouts}), the
 * name is looked up with each message, which goes to several addresses. A URI with an
 * IPv4 address says itself where it is, and takes no room here.
 * <p>
 * The reference resolves names in its receive loop, where a slow name server delays all
 * members. Name servers that told of changes would make the repeated look-ups needless.
 */
public final class AddressBook implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(AddressBook.class);

	/** The reference speaks IPv4 to names, and so does Java unless this is set. */
	private static final boolean PREFERS_IPV6 = Boolean.getBoolean("java.net.preferIPv6Addresses");

	private static final Comparator<InetAddress> IPV4_FIRST = Comparator
		.comparing((address) -> !(address instanceof Inet4Address));

	/** One hanging name must not hold up all others. */
	private static final int THREADS = 3;

	/** Bounds what strangers can make this node remember: 40,000 usual names. */
	private static final int MOST_BYTES = 12 << 20;

	/** What an entry takes beside its name, roughly. */
	private static final int UPKEEP = 256;

	/**
	 * Messages that may wait for one name: all answers to a burst of messages from a peer
	 * that is new, because those are read before the look-up of its name is done.
	 */
	private static final int MAX_WAITING = 256;

	/** Messages that may wait for all names together, some megabytes. */
	private static final int MAX_WAITING_IN_ALL = 8192;

	private final Executor owner;

	private final Lookup lookup;

	private final BiConsumer<String, Throwable> onError;

	private final LookupThreads threads;

	private final LineLimit failures = new LineLimit(System.nanoTime());

	private final Map<MemberUri, Listing> entries = new LinkedHashMap<>(16, 0.75f, true);

	private int bytes;

	private final Map<InetSocketAddress, Set<MemberUri>> uris = new HashMap<>();

	private int waitingInAll;

	private int moves;

	/** The last URI with an IPv4 address that was asked for: each datagram asks often. */
	private @Nullable MemberUri lastUri;

	private @Nullable InetSocketAddress lastAddress;

	/**
	 * Creates an empty address book.
	 * @param threadName the name of the threads that look up names
	 * @param owner runs tasks on the owner's thread
	 * @param lookup looks up a name, and may block
	 * @param onError called on any thread with what went on and what was thrown, if that
	 * was not to be expected
	 */
	public AddressBook(String threadName, Executor owner, Lookup lookup, BiConsumer<String, Throwable> onError) {
		this.owner = owner;
		this.lookup = lookup;
		this.onError = onError;
		this.threads = LookupThreads.withQueue(threadName, THREADS, MOST_BYTES / UPKEEP);
	}

	/**
	 * Hands over where a URI leads, now if that is known. As long as it is uncertain,
	 * more addresses may follow when its name is looked up.
	 * @param uri the URI
	 * @param uncertain whether it is, see {@link #recheck}
	 * @param route receives the addresses, none if the name does not resolve or too many
	 * wait for it
	 */
	public void find(MemberUri uri, boolean uncertain, Route route) {
		InetSocketAddress ipv4 = ipv4(uri);
		if (ipv4 != null) {
			route.to(ipv4);
			route.end();
			return;
		}
		Listing entry = list(uri);
		if (uncertain && entry.isNamed) {
			entry.whereabouts.recheck();
		}
		InetSocketAddress literal = (entry.whereabouts.home() == null) ? literal(uri) : null;
		if (literal != null) {
			change(uri, entry, (whereabouts) -> whereabouts.found(List.of(literal)));
		}
		InetSocketAddress home = route.isRetriedIfLost() ? entry.whereabouts.askHomeIfDue() : null;
		if (home != null) {
			route.to(home);
			route.end();
			return;
		}
		List<InetSocketAddress> known = entry.whereabouts.ask();
		known.forEach(route::to);
		boolean isCertain = !known.isEmpty() && !entry.whereabouts.isUncertain();
		if (isCertain || entry.waiting.size() == MAX_WAITING || this.waitingInAll == MAX_WAITING_IN_ALL) {
			route.end();
			return;
		}
		entry.await(new Waiting(route, known));
		this.waitingInAll++;
		if (!entry.isLookedUp) {
			lookUp(uri, entry);
		}
	}

	/**
	 * Takes in that somebody may not be any more where its name led: its name is looked
	 * up again with the next message. Does nothing where nobody has asked for it or there
	 * is no name.
	 * @param uri the URI
	 */
	public void recheck(MemberUri uri) {
		Listing entry = listing(uri);
		if (entry != null) {
			entry.whereabouts.recheck();
		}
	}

	/**
	 * Takes in where a datagram came from that says that it is of somebody. That may be a
	 * lie: nothing is sent there only.
	 * @param uri who it is said to be
	 * @param from the address
	 */
	public void heard(MemberUri uri, InetSocketAddress from) {
		Listing entry = listing(uri);
		if (entry != null) {
			entry.whereabouts.heard(from);
		}
	}

	/**
	 * Takes in where somebody is said to be who may be new, or have moved, so that its
	 * name may not lead there yet. That may be a lie, too.
	 * @param uri who it is
	 * @param ipv4 an IPv4 address as a number without a sign
	 */
	public void told(MemberUri uri, int ipv4) {
		if (!HostLiteral.is(uri.host())) {
			list(uri).whereabouts.told(new InetSocketAddress(address(ipv4), uri.port()));
		}
	}

	static InetAddress address(int ipv4) {
		try {
			return InetAddress.getByAddress(ByteBuffer.allocate(Integer.BYTES).putInt(ipv4).array());
		}
		catch (UnknownHostException ex) {
			throw new IllegalStateException("An IPv4 address has four bytes", ex);
		}
	}

	/**
	 * Takes in that somebody answered what was last sent to it.
	 * @param uri the URI
	 * @param from where the answer came from
	 */
	public void answered(MemberUri uri, InetSocketAddress from) {
		Listing entry = listing(uri);
		if (entry != null) {
			change(uri, entry, (whereabouts) -> whereabouts.answered(from));
		}
	}

	/** Returns what is known of a name, {@code null} if that is nothing. */
	private @Nullable Listing listing(MemberUri uri) {
		Listing entry = this.entries.isEmpty() ? null : this.entries.get(uri);
		return (entry != null && entry.isNamed) ? entry : null;
	}

	/**
	 * Returns the address of a URI without looking it up.
	 * @param uri the URI
	 * @return the most likely address, or {@code null} if nobody has asked for it, or
	 * without success
	 */
	public @Nullable InetSocketAddress known(MemberUri uri) {
		InetSocketAddress ipv4 = ipv4(uri);
		Listing entry = (ipv4 == null) ? this.entries.get(uri) : null;
		return (entry != null) ? entry.whereabouts.home() : ipv4;
	}

	/**
	 * Returns a number that changes whenever an answer of {@link #known} does.
	 * @return the number
	 */
	public int moves() {
		return this.moves;
	}

	/**
	 * Tells whether datagrams to a URI travel over IPv6, as far as is known.
	 * @param uri the URI
	 * @return whether its address is one of IPv6
	 */
	public boolean isIpv6(MemberUri uri) {
		if (ipv4(uri) != null) {
			return false;
		}
		InetSocketAddress known = known(uri);
		InetSocketAddress address = (known != null) ? known : literal(uri);
		return address != null && address.getAddress() instanceof Inet6Address;
	}

	private void lookUp(MemberUri uri, Listing entry) {
		entry.isLookedUp = true;
		try {
			Executor lookups = this.lookup.isImmediate() ? Runnable::run : this.threads;
			lookups.execute(LookupThreads.lookup(() -> resolve(uri, entry), List.of(), this.owner,
					(List<InetSocketAddress> addresses) -> lookedUp(uri, entry, addresses)));
		}
		catch (RejectedExecutionException ex) {
			lookedUp(uri, entry, List.of());
		}
		catch (Throwable ex) {
			// There is no memory for a thread, for example
			lookedUp(uri, entry, List.of());
			this.onError.accept("the start of the look-up of " + uri, ex);
		}
	}

	private List<InetSocketAddress> resolve(MemberUri uri, Listing entry) {
		try {
			InetAddress[] addresses = this.lookup.allByName(uri.host());
			entry.failureLogged = false;
			return Stream.of(addresses)
				.sorted(PREFERS_IPV6 ? IPV4_FIRST.reversed() : IPV4_FIRST)
				.map((address) -> new InetSocketAddress(address, uri.port()))
				.toList();
		}
		catch (UnknownHostException | RuntimeException ex) {
			if (!entry.failureLogged) {
				entry.failureLogged = true;
				logFailure(uri, ex);
			}
			return List.of();
		}
		catch (Throwable ex) {
			this.onError.accept("the look-up of " + uri, ex);
			return List.of();
		}
	}

	/** One name server may know the names of all members. */
	private void logFailure(MemberUri uri, Exception ex) {
		int number = this.failures.next(System.nanoTime());
		logger.atLevel((number <= LineLimit.MOST) ? Level.WARN : Level.DEBUG)
			.log("The host name of {} does not resolve: {}", uri, ex.getMessage());
		if (number == LineLimit.MOST + 1) {
			logger.warn("More host names do not resolve, which are lines at the level DEBUG");
		}
	}

	private void lookedUp(MemberUri uri, Listing entry, List<InetSocketAddress> addresses) {
		entry.isLookedUp = false;
		if (!addresses.isEmpty()) {
			change(uri, entry, (whereabouts) -> whereabouts.found(addresses));
		}
		List<Waiting> waiting = entry.waiting;
		entry.waiting = List.of();
		this.waitingInAll -= waiting.size();
		List<InetSocketAddress> known = waiting.isEmpty() ? List.of() : entry.whereabouts.ask();
		waiting.forEach((message) -> message.goOn(known));
	}

	private void change(MemberUri uri, Listing entry, Consumer<Whereabouts> change) {
		InetSocketAddress before = entry.whereabouts.home();
		change.accept(entry.whereabouts);
		InetSocketAddress after = entry.whereabouts.home();
		this.moves += Objects.equals(before, after) ? 0 : 1;
		if (after != null && !after.equals(before) && this.entries.get(uri) == entry) {
			unlist(uri, before);
			this.uris.compute(after, (key, sharing) -> with(sharing, uri));
		}
	}

	/** Few addresses are shared, so most sets are as small as can be. */
	private static Set<MemberUri> with(@Nullable Set<MemberUri> sharing, MemberUri uri) {
		if (sharing == null) {
			return Set.of(uri);
		}
		Set<MemberUri> more = (sharing instanceof HashSet) ? sharing : new HashSet<>(sharing);
		more.add(uri);
		return more;
	}

	/**
	 * Returns the entry of a URI. For a new one, those give way that were not used for
	 * long.
	 */
	private Listing list(MemberUri uri) {
		Listing entry = this.entries.get(uri);
		if (entry == null) {
			entry = new Listing(!HostLiteral.is(uri.host()));
			this.entries.put(uri, entry);
			this.bytes += UPKEEP + uri.length();
			while (this.bytes > MOST_BYTES) {
				forget(this.entries.keySet().iterator().next());
			}
		}
		return entry;
	}

	private void unlist(MemberUri uri, @Nullable InetSocketAddress address) {
		Set<MemberUri> sharing = this.uris.get(address);
		if (sharing == null || !sharing.contains(uri)) {
			return;
		}
		if (sharing.size() > 1) {
			sharing.remove(uri);
		}
		else {
			this.uris.remove(address);
		}
	}

	/**
	 * Returns the URIs that were found to have an address.
	 * @param address the address
	 * @return the URIs, usually one or none
	 */
	public Set<MemberUri> at(InetSocketAddress address) {
		return new HashSet<>(this.uris.getOrDefault(address, Set.of()));
	}

	/**
	 * Returns the URIs that were found to have an address, and the one that says so.
	 * @param address the address
	 * @return the URIs, usually one or two
	 */
	public Set<MemberUri> allAt(InetSocketAddress address) {
		Set<MemberUri> all = new HashSet<>(at(address));
		all.add(MemberUri.of(address));
		return all;
	}

	/**
	 * Returns the URIs that have the same address as another one.
	 * @param uri the other one, which may be unknown
	 * @return the URIs, among which it is itself if its address is known
	 */
	public Set<MemberUri> sharing(MemberUri uri) {
		InetSocketAddress address = known(uri);
		InetSocketAddress shared = (address != null) ? address : literal(uri);
		return (shared != null) ? allAt(shared) : Set.of();
	}

	/**
	 * Forgets a URI.
	 * @param uri the URI
	 */
	public void forget(MemberUri uri) {
		Listing entry = this.entries.remove(uri);
		if (entry != null) {
			this.moves++;
			this.bytes -= UPKEEP + uri.length();
			unlist(uri, entry.whereabouts.home());
		}
	}

	/**
	 * Stops looking up names, and waits briefly for the threads. One that is looking up a
	 * name cannot be interrupted, and ends when the name server answers or fails.
	 */
	@Override
	public void close() {
		this.threads.close();
	}

	private @Nullable InetSocketAddress ipv4(MemberUri uri) {
		if (!uri.equals(this.lastUri)) {
			InetAddress address = uri.ipv4Address();
			this.lastAddress = (address != null) ? new InetSocketAddress(address, uri.port()) : null;
			this.lastUri = uri;
		}
		return this.lastAddress;
	}

	/** Returns the address of a URI that needs no look-up. */
	private static @Nullable InetSocketAddress literal(MemberUri uri) {
		InetAddress address = HostLiteral.address(uri.host());
		return (address != null) ? new InetSocketAddress(address, uri.port()) : null;
	}

	/** Looks up a name. */
	@FunctionalInterface
	public interface Lookup {

		/**
		 * Returns all addresses of a name.
		 * @param host the name
		 * @return one address or more
		 * @throws UnknownHostException if the name does not resolve
		 */
		InetAddress[] allByName(String host) throws UnknownHostException;

		/**
		 * Returns where a service is, by its records of type SRV.
		 * @param service the full name of the service
		 * @return hosts and ports, maybe none
		 * @throws UnknownHostException if there is no such service
		 */
		default List<MemberUri> byService(String service) throws UnknownHostException {
			throw new UnknownHostException(service);
		}

		/**
		 * Tells whether a look-up takes no time, so that it needs no thread.
		 * @return {@code false} unless names are simulated
		 */
		default boolean isImmediate() {
			return false;
		}

	}

	/** Takes one message to wherever it has to go. */
	@FunctionalInterface
	public interface Route {

		/**
		 * Takes in one of the addresses.
		 * @param address where the recipient may be
		 */
		void to(InetSocketAddress address);

		/** Takes in that there are no others. */
		default void end() {
		}

		/**
		 * Returns whether the message is a probe that its sender repeats if no ACK
		 * arrives. Only such a message may be sent to fewer addresses than are suggested.
		 * @return whether its loss is harmless
		 */
		default boolean isRetriedIfLost() {
			return false;
		}

	}

	/**
	 * A message that waits for a name to be looked up.
	 *
	 * @param route takes it wherever it has to go
	 * @param before where it went already
	 */
	private record Waiting(Route route, List<InetSocketAddress> before) {

		void goOn(List<InetSocketAddress> all) {
			all.stream().filter((address) -> !this.before.contains(address)).forEach(this.route::to);
			this.route.end();
		}

	}

	private static final class Listing {

		/** Replaced by a list that can grow when something waits. */
		private List<Waiting> waiting = List.of();

		private final Whereabouts whereabouts = new Whereabouts();

		private final boolean isNamed;

		private boolean isLookedUp;

		/** Written by the thread that looks up, of which there is one at a time. */
		private volatile boolean failureLogged;

		Listing(boolean isNamed) {
			this.isNamed = isNamed;
		}

		void await(Waiting message) {
			if (this.waiting.isEmpty()) {
				this.waiting = new ArrayList<>();
			}
			this.waiting.add(message);
		}

	}

}
