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
 * Resolves member URIs to socket addresses and caches the results. DNS lookups block, so
 * they run on separate threads; everything else runs on the owner's thread. A cached
 * address stays in use while DNS fails. While a member's address is uncertain (see
 * {@link Whereabouts}), each message triggers a lookup and is sent to several addresses.
 * A URI with an IPv4 literal needs no cache entry.
 * <p>
 * Tarantool resolves names in its receive loop, where a slow DNS server delays all
 * members. The repeated lookups are necessary because DNS does not report changes.
 */
public final class AddressBook implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(AddressBook.class);

	/**
	 * Tarantool resolves names to IPv4, and so does Java unless this property is set.
	 */
	private static final boolean PREFERS_IPV6 = Boolean.getBoolean("java.net.preferIPv6Addresses");

	private static final Comparator<InetAddress> IPV4_FIRST = Comparator
		.comparing((address) -> !(address instanceof Inet4Address));

	/** Several threads, so that one hanging lookup does not block all others. */
	private static final int THREADS = 3;

	/**
	 * Limits the memory that unknown senders can fill, to about 40,000 typical names.
	 */
	private static final int MOST_BYTES = 12 << 20;

	/** The approximate size of an entry in bytes, excluding its URI. */
	private static final int UPKEEP = 256;

	/**
	 * The maximum number of messages that wait for one lookup. A burst from a new peer is
	 * read before the peer's name resolves, so all replies to the burst must fit.
	 */
	private static final int MAX_WAITING = 256;

	/**
	 * The maximum number of messages that wait for all lookups, a few megabytes in total.
	 */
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

	/**
	 * The most recently parsed URI, cached because each packet needs its address several
	 * times.
	 */
	private @Nullable MemberUri lastUri;

	private @Nullable InetSocketAddress lastAddress;

	/**
	 * Creates an empty address book.
	 * @param threadName the name of the lookup threads
	 * @param owner runs tasks on the owner's thread
	 * @param lookup resolves a name, and may block
	 * @param onError called on any thread after an unexpected error, with a description
	 * of the operation and the error
	 */
	public AddressBook(String threadName, Executor owner, Lookup lookup, BiConsumer<String, Throwable> onError) {
		this.owner = owner;
		this.lookup = lookup;
		this.onError = onError;
		this.threads = LookupThreads.withQueue(threadName, THREADS, MOST_BYTES / UPKEEP);
	}

	/**
	 * Passes the addresses of a URI to a route. Cached addresses are passed immediately.
	 * If the address is unknown or uncertain, more addresses may follow after a lookup.
	 * @param uri the URI
	 * @param uncertain whether to treat the cached address as uncertain, see
	 * {@link #recheck}
	 * @param route receives the addresses; it receives none if the name does not resolve
	 * or too many messages are waiting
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
	 * Marks a member's cached address as uncertain, so that the next message triggers a
	 * new lookup. Does nothing if the URI is not cached or its host is an IP literal.
	 * @param uri the member's URI
	 */
	public void recheck(MemberUri uri) {
		Listing entry = listing(uri);
		if (entry != null) {
			entry.whereabouts.recheck();
		}
	}

	/**
	 * Records the source address of a packet that claims to come from a member. The claim
	 * may be forged, so the address only becomes an additional destination.
	 * @param uri the claimed sender
	 * @param from the source address
	 */
	public void heard(MemberUri uri, InetSocketAddress from) {
		Listing entry = listing(uri);
		if (entry != null) {
			entry.whereabouts.heard(from);
		}
	}

	/**
	 * Records the address that a rumor gives for a member. The member may be new or may
	 * have moved, so DNS may not have the address yet. The rumor may be forged, so the
	 * address only becomes an additional destination.
	 * @param uri the member's URI
	 * @param ipv4 an IPv4 address as an unsigned number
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
			throw new IllegalStateException("Four bytes were rejected as an IPv4 address", ex);
		}
	}

	/**
	 * Records that a member acknowledged the last message sent to it.
	 * @param uri the member's URI
	 * @param from the source address of the ACK
	 */
	public void answered(MemberUri uri, InetSocketAddress from) {
		Listing entry = listing(uri);
		if (entry != null) {
			change(uri, entry, (whereabouts) -> whereabouts.answered(from));
		}
	}

	/**
	 * Returns the entry of a URI, or {@code null} if it has none or its host is an IP
	 * literal.
	 */
	private @Nullable Listing listing(MemberUri uri) {
		Listing entry = this.entries.isEmpty() ? null : this.entries.get(uri);
		return (entry != null && entry.isNamed) ? entry : null;
	}

	/**
	 * Returns the address of a URI without a lookup.
	 * @param uri the URI
	 * @return the most likely address, or {@code null} if the URI has not been resolved
	 */
	public @Nullable InetSocketAddress known(MemberUri uri) {
		InetSocketAddress ipv4 = ipv4(uri);
		Listing entry = (ipv4 == null) ? this.entries.get(uri) : null;
		return (entry != null) ? entry.whereabouts.home() : ipv4;
	}

	/**
	 * Returns a counter that increases whenever a result of {@link #known} changes.
	 * @return the number of changes
	 */
	public int moves() {
		return this.moves;
	}

	/**
	 * Returns whether packets to a URI use IPv6, without a lookup.
	 * @param uri the URI
	 * @return {@code true} if the URI is known to have an IPv6 address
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
			// For example, there is no memory for a new thread
			lookedUp(uri, entry, List.of());
			this.onError.accept("starting the DNS lookup of " + uri, ex);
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
			this.onError.accept("the DNS lookup of " + uri, ex);
			return List.of();
		}
	}

	/**
	 * Logs with a rate limit, because one failing DNS server may affect the names of all
	 * members.
	 */
	private void logFailure(MemberUri uri, Exception ex) {
		int number = this.failures.next(System.nanoTime());
		logger.atLevel((number <= LineLimit.MOST) ? Level.WARN : Level.DEBUG)
			.log("The host name of {} does not resolve: {}. Check the DNS record and the DNS server", uri,
					ex.getMessage());
		if (number == LineLimit.MOST + 1) {
			logger.warn(
					"More host names do not resolve. Further failures are logged at DEBUG level for up to 10 seconds");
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

	/**
	 * Adds a URI to a set. Most addresses have one URI, so a compact singleton set is
	 * used first.
	 */
	private static Set<MemberUri> with(@Nullable Set<MemberUri> sharing, MemberUri uri) {
		if (sharing == null) {
			return Set.of(uri);
		}
		Set<MemberUri> more = (sharing instanceof HashSet) ? sharing : new HashSet<>(sharing);
		more.add(uri);
		return more;
	}

	/**
	 * Returns the entry of a URI, creating it if necessary. A new entry may evict the
	 * least recently used entries.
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
	 * Returns the cached URIs that resolved to an address.
	 * @param address the address
	 * @return the URIs, usually one or none
	 */
	public Set<MemberUri> at(InetSocketAddress address) {
		return new HashSet<>(this.uris.getOrDefault(address, Set.of()));
	}

	/**
	 * Returns the cached URIs that resolved to an address, plus the literal URI of that
	 * address.
	 * @param address the address
	 * @return the URIs, usually one or two
	 */
	public Set<MemberUri> allAt(InetSocketAddress address) {
		Set<MemberUri> all = new HashSet<>(at(address));
		all.add(MemberUri.of(address));
		return all;
	}

	/**
	 * Returns the URIs that share the address of a given URI.
	 * @param uri the URI, which need not be cached
	 * @return the URIs, including the given URI; empty if its address is unknown
	 */
	public Set<MemberUri> sharing(MemberUri uri) {
		InetSocketAddress address = known(uri);
		InetSocketAddress shared = (address != null) ? address : literal(uri);
		return (shared != null) ? allAt(shared) : Set.of();
	}

	/**
	 * Removes a URI from the cache.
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
	 * Stops the lookup threads and waits briefly for them. A running lookup cannot be
	 * interrupted; its thread ends when the DNS server responds or times out.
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

	/**
	 * Returns the address of a URI whose host is an IP literal, otherwise {@code null}.
	 */
	private static @Nullable InetSocketAddress literal(MemberUri uri) {
		InetAddress address = HostLiteral.address(uri.host());
		return (address != null) ? new InetSocketAddress(address, uri.port()) : null;
	}

	/**
	 * Resolves host names and DNS SRV names. A custom {@link Platform} supplies its own
	 * implementation: <pre class="code">
	 * AddressBook.Lookup lookup = InetAddress::getAllByName;
	 * </pre>
	 */
	@FunctionalInterface
	public interface Lookup {

		/**
		 * Resolves a host name.
		 * @param host the host name
		 * @return one or more addresses
		 * @throws UnknownHostException if the name does not resolve
		 */
		InetAddress[] allByName(String host) throws UnknownHostException;

		/**
		 * Resolves the SRV records of a service.
		 * @param service the fully qualified name of the service
		 * @return the host and port of each target, possibly none
		 * @throws UnknownHostException if the service does not exist
		 */
		default List<MemberUri> byService(String service) throws UnknownHostException {
			throw new UnknownHostException(service);
		}

		/**
		 * Returns whether lookups never block, so that they can run on the calling
		 * thread.
		 * @return {@code false} unless DNS is simulated
		 */
		default boolean isImmediate() {
			return false;
		}

	}

	/** Sends one message to each address that was resolved for its recipient. */
	@FunctionalInterface
	public interface Route {

		/**
		 * Sends the message to one address.
		 * @param address a possible address of the recipient
		 */
		void to(InetSocketAddress address);

		/** Called after the last address. */
		default void end() {
		}

		/**
		 * Returns whether the message is a probe that the sender repeats if no ACK
		 * arrives. Only such a message may be sent to the primary address alone while
		 * there are other candidates.
		 * @return whether losing the message is harmless
		 */
		default boolean isRetriedIfLost() {
			return false;
		}

	}

	/**
	 * A message that waits for a lookup.
	 *
	 * @param route sends the message
	 * @param before the addresses that the message was already sent to
	 */
	private record Waiting(Route route, List<InetSocketAddress> before) {

		void goOn(List<InetSocketAddress> all) {
			all.stream().filter((address) -> !this.before.contains(address)).forEach(this.route::to);
			this.route.end();
		}

	}

	/** The cache entry of one URI. */
	private static final class Listing {

		/** Replaced by a mutable list when the first message waits. */
		private List<Waiting> waiting = List.of();

		private final Whereabouts whereabouts = new Whereabouts();

		private final boolean isNamed;

		private boolean isLookedUp;

		/** Written by the lookup thread. Only one lookup per entry runs at a time. */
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
