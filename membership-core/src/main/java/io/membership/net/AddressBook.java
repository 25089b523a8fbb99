package io.membership.net;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.support.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves member URIs to socket addresses and caches the results. If a lookup fails, the
 * cached address stays in use. A URI with an IPv4 literal needs no cache entry.
 * <p>
 * DNS lookups block, so they run on separate threads. Everything else runs on the node's
 * protocol thread. Tarantool, in contrast, resolves names in its receive loop, where a
 * slow DNS server delays the packets of all members.
 * <p>
 * A cached address is called <em>uncertain</em> if the member has stopped responding or
 * has appeared at another address. The member may have moved, and DNS does not announce a
 * move. Each message to such a member therefore triggers a new lookup. The message goes
 * to both the cached address and the possible new addresses (see {@link PeerAddresses}).
 */
public final class AddressBook implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(AddressBook.class);

	/**
	 * Whether to prefer the IPv6 address of a name. The default is IPv4, in both Java and
	 * Tarantool.
	 */
	private static final boolean PREFERS_IPV6 = Boolean.getBoolean("java.net.preferIPv6Addresses");

	private static final Comparator<InetAddress> IPV4_FIRST = Comparator
		.comparing((address) -> !(address instanceof Inet4Address));

	/**
	 * The number of lookup threads. There are several, so that one hanging lookup does
	 * not block all others.
	 */
	private static final int THREADS = 3;

	/**
	 * The memory limit of the cache, enough for about 40,000 typical host names. Without
	 * a limit, an attacker could fill the heap by sending packets with made-up names.
	 */
	private static final int MAX_BYTES = 12 << 20;

	/** The approximate size of an entry in bytes, excluding its URI. */
	private static final int ENTRY_OVERHEAD_BYTES = 256;

	/**
	 * The maximum number of outgoing messages that may wait for the DNS lookup of one
	 * URI. The limit is high because a new peer may send many requests at once. All
	 * replies to that peer must wait until its name is resolved.
	 */
	private static final int MAX_WAITING = 256;

	/**
	 * The maximum total number of outgoing messages that may wait for DNS lookups. That
	 * many messages take a few megabytes.
	 */
	private static final int MAX_WAITING_TOTAL = 8192;

	private final Executor protocolThread;

	private final Lookup lookup;

	private final BiConsumer<String, Throwable> onError;

	private final LookupExecutor lookupExecutor;

	private final LogThrottle failureLog = new LogThrottle(logger, 10, Duration.ofSeconds(10), System::nanoTime);

	private final SequencedMap<MemberUri, CacheEntry> entries = new LinkedHashMap<>(16, 0.75f, true);

	private int cacheBytes;

	private final Map<InetSocketAddress, Set<MemberUri>> urisByAddress = new HashMap<>();

	private int waitingTotal;

	private int changeCount;

	/**
	 * The URI that was most recently converted to an IPv4 address. The conversion is
	 * cached, because sending one packet needs it several times.
	 */
	private @Nullable MemberUri lastUri;

	private @Nullable InetSocketAddress lastAddress;

	/**
	 * @param threadName the name of the lookup threads
	 * @param protocolThread runs tasks on the protocol thread
	 * @param lookup resolves a name, and may block
	 * @param onError called on any thread after an unexpected error, with a description
	 * of the operation and the error
	 */
	public AddressBook(String threadName, Executor protocolThread, Lookup lookup,
			BiConsumer<String, Throwable> onError) {
		this.protocolThread = protocolThread;
		this.lookup = lookup;
		this.onError = onError;
		this.lookupExecutor = LookupExecutor.withQueue(threadName, THREADS, MAX_BYTES / ENTRY_OVERHEAD_BYTES);
	}

	/**
	 * Finds the recipient's addresses for one outgoing message, and passes each address
	 * to {@code route}. Cached addresses are passed immediately.
	 * <p>
	 * If the cached address is missing or uncertain, this method also starts a DNS
	 * lookup. Any new addresses are passed when the lookup ends. A message without a
	 * cached address is dropped if the lookup fails, or if too many messages are already
	 * waiting for lookups.
	 * @param uri the recipient's URI
	 * @param uncertain whether to {@linkplain #markUncertain mark the cached address as
	 * uncertain} first
	 * @param route sends the message to each address
	 */
	public void find(MemberUri uri, boolean uncertain, Route route) {
		InetSocketAddress ipv4 = ipv4(uri);
		if (ipv4 != null) {
			route.sendTo(ipv4);
			route.complete();
			return;
		}
		CacheEntry entry = getOrCreateEntry(uri);
		if (uncertain && entry.isHostName) {
			entry.peerAddresses.markUncertain();
		}
		InetSocketAddress literal = (entry.peerAddresses.primary() == null) ? literal(uri) : null;
		if (literal != null) {
			updateAddresses(uri, entry, (peer) -> peer.onResolved(List.of(literal)));
		}
		InetSocketAddress primary = route.isRetriedIfLost() ? entry.peerAddresses.startPrimaryTestIfDue() : null;
		if (primary != null) {
			route.sendTo(primary);
			route.complete();
			return;
		}
		List<InetSocketAddress> destinations = entry.peerAddresses.nextDestinations();
		destinations.forEach(route::sendTo);
		boolean isCertain = !destinations.isEmpty() && !entry.peerAddresses.isUncertain();
		if (isCertain || entry.waiting.size() == MAX_WAITING || this.waitingTotal == MAX_WAITING_TOTAL) {
			route.complete();
			return;
		}
		entry.enqueue(new PendingMessage(route, destinations));
		this.waitingTotal++;
		if (!entry.isLookupRunning) {
			startLookup(uri, entry);
		}
	}

	/**
	 * Marks a member's cached address as uncertain, so that the next message triggers a
	 * new lookup. Does nothing if the URI is not cached or its host is an IP literal.
	 */
	public void markUncertain(MemberUri uri) {
		CacheEntry entry = hostNameEntry(uri);
		if (entry != null) {
			entry.peerAddresses.markUncertain();
		}
	}

	/**
	 * Returns whether a member's cached address is uncertain, without a lookup.
	 * @return {@code false} if the URI is not cached or its host is an IP literal
	 */
	public boolean isUncertain(MemberUri uri) {
		CacheEntry entry = hostNameEntry(uri);
		return entry != null && entry.peerAddresses.isUncertain();
	}

	/**
	 * Records the address from which a member's packet arrived. The packet may be forged,
	 * so its source address does not replace the member's cached address. If the two
	 * addresses differ, messages to the member go to both.
	 * @param uri the URI in the packet's sender field
	 * @param from the source address
	 */
	public void onPacket(MemberUri uri, InetSocketAddress from) {
		CacheEntry entry = hostNameEntry(uri);
		if (entry != null) {
			entry.peerAddresses.onPacket(from);
		}
	}

	/**
	 * Records the IP address that a rumor reports for a member. This lets the node reach
	 * a new or moved member before DNS is updated. The rumor may be forged, so the
	 * reported address does not replace the cached address. Instead, messages to the
	 * member go to both addresses.
	 * @param ipv4 an IPv4 address as an unsigned number
	 */
	public void onGossipedAddress(MemberUri uri, int ipv4) {
		if (!IpLiterals.isLiteral(uri.host())) {
			getOrCreateEntry(uri).peerAddresses.onGossipedAddress(new InetSocketAddress(address(ipv4), uri.port()));
		}
	}

	public static InetAddress address(int ipv4) {
		try {
			return InetAddress.getByAddress(ByteBuffer.allocate(Integer.BYTES).putInt(ipv4).array());
		}
		catch (UnknownHostException ex) {
			throw new IllegalStateException("Internal error: the JDK did not accept a 4-byte array as an IPv4 address",
					ex);
		}
	}

	/**
	 * Records that a member acknowledged the last message sent to it.
	 * @param from the source address of the ACK
	 */
	public void onAck(MemberUri uri, InetSocketAddress from) {
		CacheEntry entry = hostNameEntry(uri);
		if (entry != null) {
			updateAddresses(uri, entry, (peer) -> peer.onAck(from));
		}
	}

	/**
	 * Returns the entry of a URI, or {@code null} if it has none or its host is an IP
	 * literal.
	 */
	private @Nullable CacheEntry hostNameEntry(MemberUri uri) {
		CacheEntry entry = this.entries.isEmpty() ? null : this.entries.get(uri);
		return (entry != null && entry.isHostName) ? entry : null;
	}

	/**
	 * Returns the address of a URI without a lookup.
	 * @return the most likely address, or {@code null} if the URI has not been resolved
	 */
	public @Nullable InetSocketAddress cachedAddress(MemberUri uri) {
		InetSocketAddress ipv4 = ipv4(uri);
		CacheEntry entry = (ipv4 == null) ? this.entries.get(uri) : null;
		return (entry != null) ? entry.peerAddresses.primary() : ipv4;
	}

	/**
	 * Returns a counter that increases whenever a result of {@link #cachedAddress}
	 * changes.
	 * @return the number of changes
	 */
	public int changeCount() {
		return this.changeCount;
	}

	/**
	 * Returns whether packets to a URI use IPv6, without a lookup.
	 * @return {@code true} if the URI is known to have an IPv6 address
	 */
	public boolean isIpv6(MemberUri uri) {
		if (ipv4(uri) != null) {
			return false;
		}
		InetSocketAddress cached = cachedAddress(uri);
		InetSocketAddress address = (cached != null) ? cached : literal(uri);
		return address != null && address.getAddress() instanceof Inet6Address;
	}

	/**
	 * Returns whether any message waits for the lookup of its recipient's host name.
	 * @return {@code true} if such a lookup is in progress
	 */
	public boolean hasWaitingMessages() {
		return this.waitingTotal > 0;
	}

	private void startLookup(MemberUri uri, CacheEntry entry) {
		entry.isLookupRunning = true;
		try {
			Executor lookups = this.lookup.isImmediate() ? Runnable::run : this.lookupExecutor;
			lookups.execute(LookupExecutor.lookup(() -> resolve(uri, entry), List.of(), this.protocolThread,
					(List<InetSocketAddress> addresses) -> onLookupComplete(uri, entry, addresses)));
		}
		catch (RejectedExecutionException _) {
			onLookupComplete(uri, entry, List.of());
		}
		catch (Throwable ex) {
			// For example, there is no memory for a new thread
			onLookupComplete(uri, entry, List.of());
			this.onError.accept("starting the DNS lookup of " + uri, ex);
		}
	}

	private List<InetSocketAddress> resolve(MemberUri uri, CacheEntry entry) {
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
				entry.failureLogged = this.failureLog.isDue();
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
	 * Logs a failed lookup. The warnings are rate-limited, because one broken DNS server
	 * can make the lookups of all members fail.
	 */
	private void logFailure(MemberUri uri, Exception ex) {
		this.failureLog.warn("The host name of {} does not resolve: {}. Check the DNS record and the DNS server", uri,
				ex.getMessage());
	}

	private void onLookupComplete(MemberUri uri, CacheEntry entry, List<InetSocketAddress> addresses) {
		entry.isLookupRunning = false;
		if (!addresses.isEmpty()) {
			entry.multipleAddresses = (addresses.size() > 1) ? addresses : List.of();
			updateAddresses(uri, entry, (peer) -> peer.onResolved(addresses));
		}
		List<PendingMessage> waiting = entry.waiting;
		entry.waiting = List.of();
		this.waitingTotal -= waiting.size();
		List<InetSocketAddress> destinations = waiting.isEmpty() ? List.of() : entry.peerAddresses.nextDestinations();
		waiting.forEach((message) -> message.resume(destinations));
	}

	private void updateAddresses(MemberUri uri, CacheEntry entry, Consumer<PeerAddresses> update) {
		InetSocketAddress before = entry.peerAddresses.primary();
		update.accept(entry.peerAddresses);
		InetSocketAddress after = entry.peerAddresses.primary();
		this.changeCount += Objects.equals(before, after) ? 0 : 1;
		if (after != null && !after.equals(before) && this.entries.get(uri) == entry) {
			removeFromIndex(uri, before);
			this.urisByAddress.compute(after, (_, sharing) -> with(sharing, uri));
		}
	}

	/**
	 * Adds a URI to a set. Most addresses have one URI, so a compact singleton set is
	 * used first.
	 */
	private static Set<MemberUri> with(@Nullable Set<MemberUri> existing, MemberUri uri) {
		if (existing == null) {
			return Set.of(uri);
		}
		Set<MemberUri> more = (existing instanceof HashSet) ? existing : new HashSet<>(existing);
		more.add(uri);
		return more;
	}

	/**
	 * Returns the entry of a URI, creating it if necessary. A new entry may evict the
	 * least recently used entries.
	 */
	private CacheEntry getOrCreateEntry(MemberUri uri) {
		CacheEntry entry = this.entries.get(uri);
		if (entry == null) {
			entry = new CacheEntry(!IpLiterals.isLiteral(uri.host()));
			this.entries.put(uri, entry);
			this.cacheBytes += ENTRY_OVERHEAD_BYTES + uri.length();
			while (this.cacheBytes > MAX_BYTES) {
				remove(this.entries.sequencedKeySet().getFirst());
			}
		}
		return entry;
	}

	private void removeFromIndex(MemberUri uri, @Nullable InetSocketAddress address) {
		Set<MemberUri> sameAddress = this.urisByAddress.get(address);
		if (sameAddress == null || !sameAddress.contains(uri)) {
			return;
		}
		if (sameAddress.size() > 1) {
			sameAddress.remove(uri);
		}
		else {
			this.urisByAddress.remove(address);
		}
	}

	/**
	 * Returns the cached URIs that resolved to an address.
	 * @return the URIs, usually one or none
	 */
	public Set<MemberUri> urisAt(InetSocketAddress address) {
		return new HashSet<>(this.urisByAddress.getOrDefault(address, Set.of()));
	}

	/**
	 * Returns all URIs that refer to an address. These are the cached URIs that resolved
	 * to the address, and the literal URI {@code ip:port}.
	 * @return the URIs, usually one or two
	 */
	public Set<MemberUri> allUrisAt(InetSocketAddress address) {
		Set<MemberUri> all = new HashSet<>(urisAt(address));
		all.add(MemberUri.of(address));
		return all;
	}

	/**
	 * Returns the URIs that share the address of a given URI.
	 * @param uri the URI, which need not be cached
	 * @return the URIs, including the given URI; empty if its address is unknown
	 */
	public Set<MemberUri> urisSharingAddress(MemberUri uri) {
		InetSocketAddress address = cachedAddress(uri);
		InetSocketAddress shared = (address != null) ? address : literal(uri);
		return (shared != null) ? allUrisAt(shared) : Set.of();
	}

	/**
	 * Returns the addresses of a host name that has several, without a lookup.
	 * @return the latest DNS result, or an empty list if it had only one address
	 */
	public List<InetSocketAddress> multipleAddresses(MemberUri uri) {
		CacheEntry entry = hostNameEntry(uri);
		return (entry != null) ? entry.multipleAddresses : List.of();
	}

	/** Removes a URI from the cache. */
	public void remove(MemberUri uri) {
		CacheEntry entry = this.entries.remove(uri);
		if (entry != null) {
			this.changeCount++;
			this.cacheBytes -= ENTRY_OVERHEAD_BYTES + uri.length();
			removeFromIndex(uri, entry.peerAddresses.primary());
		}
	}

	/**
	 * Stops the lookup threads and waits briefly for them. A running lookup cannot be
	 * interrupted; its thread ends when the DNS server responds or times out.
	 */
	@Override
	public void close() {
		this.lookupExecutor.close();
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
		InetAddress address = IpLiterals.parse(uri.host());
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
		void sendTo(InetSocketAddress address);

		/** Called after the last address. */
		default void complete() {
		}

		/**
		 * Returns whether the message is a probe that this node repeats if no ACK
		 * arrives. Losing such a message is harmless. The address book may therefore send
		 * it to a single address, to test whether that address works.
		 * @return {@code true} if the message is repeated when it is lost
		 */
		default boolean isRetriedIfLost() {
			return false;
		}

	}

	/**
	 * A message that waits for a lookup.
	 *
	 * @param route sends the message
	 * @param alreadySentTo the addresses that the message was already sent to
	 */
	private record PendingMessage(Route route, List<InetSocketAddress> alreadySentTo) {

		void resume(List<InetSocketAddress> all) {
			all.stream().filter((address) -> !this.alreadySentTo.contains(address)).forEach(this.route::sendTo);
			this.route.complete();
		}

	}

	/** The cache entry of one URI. */
	private static final class CacheEntry {

		/**
		 * The messages that wait for a lookup. To save memory, a mutable list is
		 * allocated only when a message has to wait.
		 */
		private List<PendingMessage> waiting = List.of();

		private final PeerAddresses peerAddresses = new PeerAddresses();

		/** The latest DNS result. To save memory, a single address is not kept here. */
		private List<InetSocketAddress> multipleAddresses = List.of();

		private final boolean isHostName;

		private boolean isLookupRunning;

		/**
		 * Whether a failed lookup has been logged since the last successful lookup.
		 * Lookup threads write this field without a lock, because only one lookup per
		 * entry runs at a time.
		 */
		private volatile boolean failureLogged;

		CacheEntry(boolean isHostName) {
			this.isHostName = isHostName;
		}

		void enqueue(PendingMessage message) {
			if (this.waiting.isEmpty()) {
				this.waiting = new ArrayList<>();
			}
			this.waiting.add(message);
		}

	}

}
