package io.membership.node;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.MembershipException;
import io.membership.MembershipTransport;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.net.AddressBook;
import io.membership.net.DatagramPort;
import io.membership.net.Platform;
import io.membership.net.ProtocolThread;
import io.membership.net.SeedAddresses;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Decoded;
import io.membership.wire.SealingContext;
import io.membership.wire.Senders;

/**
 * Queries seeds for their member lists without joining. Each response holds a random
 * sample that fits one packet, so a large cluster takes several requests.
 * <p>
 * The client starts on an ephemeral port, and a seed responds to the source address of
 * the request ({@link LookupRequests}). Older releases, Tarantool and TCP connections
 * respond only to the sender address in the request. While no seed responds, the client
 * therefore adds these fallbacks in order:
 * <ol>
 * <li>It uses the advertised host with the ephemeral port as the sender, which works
 * through NAT that preserves source ports.</li>
 * <li>It also sends by TCP, if the transport allows that.</li>
 * <li>It binds the node's own port, if that is free, and uses the advertised URI as the
 * sender, which works through a published port.</li>
 * </ol>
 */
public final class Visitor implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Visitor.class);

	/** After this time without new members, the requests are repeated. */
	private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	/** Each further fallback starts after this many rounds without a response. */
	private static final int ROUNDS_PER_FALLBACK = 3;

	private final LookupSettings settings;

	private final SealingContext sealing;

	private final DatagramCodec codec;

	private final @Nullable InetAddress bindAddress;

	private final SeedAddresses seeds;

	/** Owns the codec, the endpoints and the fields that are not final. */
	private final ProtocolThread loop;

	private final LookupEndpoint ephemeral;

	private final Map<MemberUri, Rumor> known = new ConcurrentSkipListMap<>();

	/** Has a permit when {@link #known} has changed. */
	private final Semaphore updates = new Semaphore(0);

	private volatile @Nullable LookupEndpoint published;

	private Set<InetSocketAddress> queried = Set.of();

	private int unansweredRounds;

	/**
	 * Creates a client.
	 * @param settings the seeds and how to reach them
	 * @param names resolves DNS names
	 * @throws MembershipException if no socket can be bound at the configured address
	 */
	public Visitor(LookupSettings settings, AddressBook.Lookup names) {
		this.settings = settings;
		// A seed encrypts for a recipient only if that URI is in its member list
		MemberUri self = Objects.requireNonNullElse(settings.advertised(), MemberUri.of("localhost", 0));
		this.sealing = new SealingContext(settings.clusterName(), settings.acceptedNames(), () -> self,
				new SecureRandom(), new Senders(), Platform.REAL::wallMicros, System::nanoTime);
		this.codec = DatagramCodec.of(settings.encryption(), this.sealing);
		this.seeds = new SeedAddresses(settings.seeds(), names);
		DatagramPort socket;
		try {
			String host = settings.bindAddress();
			this.bindAddress = (host != null) ? names.allByName(host)[0] : null;
			socket = Platform.REAL.bind(this.bindAddress, 0, 1);
		}
		catch (IOException ex) {
			throw new MembershipException("Cannot bind a socket to query the seeds before joining", ex);
		}
		try {
			this.loop = Platform.REAL.createProtocolThread("membership-lookup", () -> {
			}, (error) -> logger.warn("Failed to handle a packet while querying the seeds before joining", error));
		}
		catch (RuntimeException ex) {
			socket.close();
			throw ex;
		}
		this.ephemeral = new LookupEndpoint(this.loop, socket, this::receive);
	}

	/**
	 * Queries the seeds until one of them returns a matching member. May be called only
	 * once. An interrupt ends the lookup, and the thread stays interrupted.
	 * @param wanted selects the members to return
	 * @param patience the maximum time to query
	 * @return the matching members that are known by then
	 */
	public List<Member> find(Predicate<Member> wanted, Duration patience) {
		long end = System.nanoTime() + patience.toNanos();
		this.loop.start();
		List<Member> found = List.of();
		try {
			while (found.isEmpty() && end - System.nanoTime() > 0) {
				Set<InetSocketAddress> addresses = this.seeds.current();
				// The first names usually resolve in much less than a round
				long wait = addresses.isEmpty() ? ROUND_NANOS / 10 : ROUND_NANOS;
				this.loop.execute(() -> query(addresses));
				if (this.updates.tryAcquire(Math.min(wait, end - System.nanoTime()), TimeUnit.NANOSECONDS)) {
					this.updates.drainPermits();
					found = this.known.values().stream().map(Visitor::member).filter(wanted).toList();
				}
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		return found;
	}

	private static Member member(Rumor known) {
		return new Member(known.uri(), known.status(), known.incarnation(), known.content(), Instant.now(), null, null,
				null);
	}

	private void query(Set<InetSocketAddress> addresses) {
		this.queried = addresses;
		if (!addresses.isEmpty() && this.known.isEmpty()) {
			this.unansweredRounds++;
		}
		int fallbacks = (this.unansweredRounds - 1) / ROUNDS_PER_FALLBACK;
		MembershipTransport transport = this.settings.transport();
		if (transport != MembershipTransport.TCP) {
			addresses.forEach((seed) -> query(seed, false, fallbacks));
		}
		if (transport == MembershipTransport.TCP || (transport == MembershipTransport.AUTO && fallbacks >= 2)) {
			addresses.forEach((seed) -> query(seed, true, fallbacks));
		}
	}

	private void query(InetSocketAddress seed, boolean byTcp, int fallbacks) {
		int port = this.ephemeral.localAddress().getPort();
		InetAddress source = sourceAddressFor(seed);
		if (source == null) {
			return;
		}
		MemberUri local = MemberUri.of(new InetSocketAddress(source, port));
		request(this.ephemeral, local, seed, byTcp);
		MemberUri advertised = this.settings.advertised();
		if (advertised == null) {
			return;
		}
		if (fallbacks >= 1 && !byTcp && !advertised.host().equals(local.host())) {
			request(this.ephemeral, MemberUri.of(advertised.host(), port), seed, false);
		}
		LookupEndpoint own = (fallbacks >= 3) ? bindNodePort() : null;
		if (own != null) {
			request(own, advertised, seed, byTcp);
		}
	}

	private void request(LookupEndpoint endpoint, MemberUri sender, InetSocketAddress seed, boolean byTcp) {
		endpoint.send(this.codec.encode(new Message.SyncRequest(sender, List.of(), List.of())), seed, byTcp);
	}

	private @Nullable LookupEndpoint bindNodePort() {
		if (this.published == null && this.settings.port() != 0) {
			try {
				DatagramPort socket = Platform.REAL.bind(this.bindAddress, this.settings.port(), 1);
				this.published = new LookupEndpoint(this.loop, socket, this::receive);
			}
			catch (IOException ex) {
				logger.debug("Cannot bind port {} to query the seeds: {}", this.settings.port(), ex.toString());
			}
		}
		return this.published;
	}

	/** Returns the local address of packets to a seed, or null if there is no route. */
	private @Nullable InetAddress sourceAddressFor(InetSocketAddress seed) {
		if (this.bindAddress != null && !this.bindAddress.isAnyLocalAddress()) {
			return this.bindAddress;
		}
		try (DatagramSocket route = new DatagramSocket()) {
			route.connect(seed);
			return route.getLocalAddress();
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("There is no route to the seed {}", seed, ex);
			return null;
		}
	}

	private boolean receive(LookupEndpoint endpoint, byte[] packet, int length, InetSocketAddress from, boolean byTcp) {
		if (!(this.codec.decode(packet, length) instanceof Decoded.Understood understood)) {
			return false;
		}
		if (understood.message() instanceof Message.Ping ping) {
			acknowledge(ping.data(), endpoint, from, byTcp);
		}
		else if (understood.message() instanceof Message.SyncAck response) {
			learn(response.entries());
		}
		return true;
	}

	/**
	 * Answers the PING with which a seed validates this client's address before it
	 * responds. Behind NAT, a TCP connection does not reveal which seed opened it, so the
	 * ACK then goes to all seeds.
	 */
	private void acknowledge(ProbeData ping, LookupEndpoint endpoint, InetSocketAddress from, boolean byTcp) {
		MemberUri target = ping.target();
		if (target == null || !isOfThisCluster(ping)) {
			return;
		}
		Message ack = new Message.Ack(target, ping.answered(Platform.REAL.wallMicros()), List.of());
		for (InetSocketAddress to : (!byTcp || this.queried.contains(from)) ? Set.of(from) : this.queried) {
			endpoint.send(this.codec.encode(ack), to, byTcp);
		}
	}

	private void learn(List<Rumor> entries) {
		boolean changed = false;
		for (Rumor entry : entries) {
			if (entry.isNewsTo(this.known.get(entry.uri()))) {
				this.known.put(entry.uri(), entry);
				changed = true;
			}
		}
		if (changed) {
			this.updates.release();
		}
	}

	/**
	 * Checks the cluster tag that members without encryption include in their probes.
	 */
	private boolean isOfThisCluster(ProbeData data) {
		Object introduction = data.extra().get(ProbeData.SOURCE_INTRODUCTION);
		if (!(introduction instanceof List<?> values)) {
			return true;
		}
		Object cluster = (values.size() > 2) ? values.get(2) : Long.valueOf(0);
		return this.sealing.clusters().contains(cluster);
	}

	@Override
	public void close() {
		this.loop.close();
		this.ephemeral.close();
		LookupEndpoint own = this.published;
		if (own != null) {
			own.close();
		}
		this.seeds.close();
	}

}
