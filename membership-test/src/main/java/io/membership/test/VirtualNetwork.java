package io.membership.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.test.Middleboxes.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory network with virtual time, on which complete {@link Membership} nodes run
 * without sockets. The nodes use the real engine and exchange real packets. Use this
 * class to test code that calls or listens to a node, and {@link SimulatedMesh} to study
 * the protocol in large clusters. <pre class="code">
 * VirtualNetwork network = new VirtualNetwork(42);
 * Membership a = Membership.builder().platform(network.host("a")).start();
 * Membership b = Membership.builder().platform(network.host("b")).seeds("a:3301").start();
 * network.runUntil(Agreement.of(a, b), Duration.ofSeconds(10));
 *
 * b.crash();
 * network.run(Duration.ofSeconds(15));
 * assertThat(a.member("b:3301").orElseThrow().status()).isEqualTo(MemberStatus.DEAD);
 * </pre>
 * <p>
 * Time advances only in {@link #run} and {@link #runUntil}, and while a thread waits for
 * the result of {@link Membership#probeUri}. The wall clock starts at the real time of
 * day. Every host name resolves unless {@link #name} overrides it. Packets to an address
 * that no node has ever bound are lost.
 * <p>
 * The network replaces the machine instead of the node, because a mocked node produces
 * only the event sequences that its author expects. It is separate from
 * {@link SimulatedMesh}, whose members run only the protocol and would have to duplicate
 * the whole {@link Membership} implementation. Listeners run on a real thread, as in
 * production, so they do not see the test's transaction or security context.
 * <p>
 * This class is thread-safe. Calls to a node block while another thread advances the
 * time.
 */
public final class VirtualNetwork {

	/** The default of {@code net.ipv4.icmp_ratelimit} on Linux. */
	private static final long NANOS_PER_REFUSAL = TimeUnit.SECONDS.toNanos(1);

	private static final int REFUSALS_AT_ONCE = 6;

	private final ReentrantLock lock = new ReentrantLock();

	private final VirtualTime time = new VirtualTime();

	private final long beginMicros;

	private final SplittableRandom random;

	private final Network faults = new Network(Link.LAN, (host) -> {
	});

	private final Carrier carrier;

	private final VirtualLifelines lifelines = new VirtualLifelines(this);

	private final VirtualNames names = new VirtualNames();

	private final Map<InetSocketAddress, VirtualPort> ports = new HashMap<>();

	/**
	 * The ICMP rate limit for each pair of addresses, stored as the time up to which its
	 * budget is spent.
	 */
	private final Map<List<InetAddress>, Long> refusedUntil = new HashMap<>();

	/**
	 * A separate random source for TCP, so that connections do not change the random
	 * sequence for UDP packets.
	 */
	private final SplittableRandom chanceOfStreams;

	private final Middleboxes middleboxes = new Middleboxes();

	/** The stream ports that have opened a connection and are not closed. */
	private final Set<VirtualStreams> dialers = new LinkedHashSet<>();

	/** When a connection from one host to another last lost a packet, in nanoseconds. */
	private final Map<List<Integer>, Long> stalledAt = new HashMap<>();

	private int hosts;

	private boolean limitsRefusals;

	private int losses;

	private @Nullable VirtualThread current;

	/**
	 * Creates a network without hosts.
	 * @param seed the random seed; the same seed and the same calls produce the same
	 * simulation
	 */
	public VirtualNetwork(long seed) {
		this(seed, Instant.now());
	}

	/**
	 * Creates a network whose wall clock starts at a fixed time, which makes timestamps
	 * reproducible too.
	 */
	VirtualNetwork(long seed, Instant begin) {
		this.random = new SplittableRandom(seed);
		this.chanceOfStreams = new SplittableRandom(~seed);
		this.carrier = new Carrier(this.time, this.faults, this.random);
		this.beginMicros = ChronoUnit.MICROS.between(Instant.EPOCH, begin);
	}

	/**
	 * Creates a host for one node. Hosts with the same name share an address, like
	 * processes on one machine.
	 * @param name a host name or an IP address
	 * @return the host, to pass to
	 * {@link io.membership.MembershipBuilder#platform(io.membership.net.Platform)}
	 */
	public VirtualHost host(String name) {
		return locked(() -> new VirtualHost(this, ++this.hosts, name, this.random.split()));
	}

	/**
	 * Sets the DNS address records of a name, effective from the next lookup. By default,
	 * a name resolves to the host with that name.
	 * @param name the DNS name
	 * @param hosts the hosts that the name resolves to; if there are none, lookups fail
	 */
	public void name(String name, VirtualHost... hosts) {
		locked(() -> {
			this.names.give(name, Stream.of(hosts).map(VirtualHost::address).toList());
			return true;
		});
	}

	/**
	 * Sets the DNS SRV records of a service, effective from the next lookup. By default,
	 * a service has no records.
	 * @param name the full name of the service
	 * @param members the hosts and ports of the records
	 */
	public void service(String name, MemberUri... members) {
		locked(() -> {
			this.names.serve(name, List.of(members));
			return true;
		});
	}

	/**
	 * Creates a network partition in which the given hosts reach only each other, until
	 * {@link #heal}.
	 * @param island the hosts in the new partition
	 */
	public void isolate(Collection<VirtualHost> island) {
		locked(() -> this.faults.isolate(island.stream().map(VirtualHost::number).toList()));
	}

	/**
	 * Drops all packets between two hosts in both directions, until {@link #heal}. Other
	 * hosts still reach both.
	 * @param one the first host
	 * @param other the second host
	 */
	public void cut(VirtualHost one, VirtualHost other) {
		locked(() -> this.faults.cut(one.number(), other.number()).cut(other.number(), one.number()));
	}

	/**
	 * Drops UDP packets from some hosts to others until {@link #heal}, as a firewall
	 * does. TCP and the opposite direction are not affected.
	 * @param from the senders
	 * @param to the recipients
	 */
	public void blockUdp(Collection<VirtualHost> from, Collection<VirtualHost> to) {
		locked(() -> this.middleboxes.filter(Verdict.DROP_UDP, Middleboxes.from(from, to)));
	}

	/**
	 * Rejects packets from some hosts to others until {@link #heal}, as a firewall with
	 * the nftables verdict {@code reject} does. The firewall answers UDP with "port
	 * unreachable", without a rate limit, and refuses new TCP connections. An open
	 * connection stalls when it sends in that direction. Open lifelines (idle TCP
	 * connections for crash detection) stay intact. The opposite direction is not
	 * affected.
	 * @param from the senders
	 * @param to the recipients
	 */
	public void reject(Collection<VirtualHost> from, Collection<VirtualHost> to) {
		locked(() -> this.middleboxes.filter(Verdict.REJECT, Middleboxes.from(from, to)));
	}

	/**
	 * Restarts the TCP proxy in front of some hosts, such as a sidecar. All TCP
	 * connections between these hosts and other hosts break at both ends, including
	 * lifelines. New connections in both directions are refused until the proxy is back,
	 * or until {@link #heal}. UDP is not affected, and neither are connections among the
	 * hosts behind the proxy. This method does not advance the time.
	 * @param behind the hosts behind the proxy
	 * @param away how long the proxy is unavailable
	 * @throws IllegalArgumentException if {@code away} is negative
	 */
	public void restartProxy(Collection<VirtualHost> behind, Duration away) {
		if (away.isNegative()) {
			throw new IllegalArgumentException("The proxy's downtime is " + away + ": use zero or a positive duration");
		}
		Middleboxes.Paths proxied = Middleboxes.acrossBoundaryOf(behind);
		locked(() -> {
			this.lifelines.sever(proxied);
			this.dialers.forEach((dialer) -> dialer.reset(proxied));
			after(away.toNanos(), this.middleboxes.filter(Verdict.REJECT_TCP, proxied));
			return true;
		});
	}

	/** Drops all packets that are currently in flight. */
	public void loseDatagrams() {
		locked(() -> this.losses++);
	}

	/**
	 * Enables the ICMP rate limit of Linux: a host sends each peer a burst of up to six
	 * "port unreachable" messages, and then one per second. A crashed process can then
	 * look like a hung process.
	 */
	public void limitRefusals() {
		locked(() -> {
			this.limitsRefusals = true;
			return this;
		});
	}

	/** Ends all partitions, cuts, firewall rules and proxy outages. */
	public void heal() {
		locked(() -> {
			this.middleboxes.heal();
			return this.faults.heal();
		});
	}

	/**
	 * Sets the latency, loss and other properties of all links.
	 * @param link the link; the default is {@link Link#LAN}
	 */
	public void links(Link link) {
		locked(() -> this.faults.everywhere(link));
	}

	/**
	 * Returns the virtual time since the network was created.
	 * @return the elapsed time
	 */
	public Duration elapsed() {
		return locked(this.time::elapsed);
	}

	/**
	 * Advances virtual time.
	 * @param duration the time to simulate
	 */
	public void run(Duration duration) {
		runUntil(() -> false, duration);
	}

	/**
	 * Advances virtual time until a condition holds or the time limit is reached.
	 * @param condition the condition, which is evaluated after every simulated event
	 * @param limit the maximum duration in virtual time
	 * @return whether the condition was met within the limit
	 */
	public boolean runUntil(BooleanSupplier condition, Duration limit) {
		return locked(() -> this.time.runUntil(condition, limit));
	}

	// Support for hosts

	<T extends @Nullable Object> T locked(Supplier<T> action) {
		this.lock.lock();
		try {
			return action.get();
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Returns the protocol thread that the calling thread is currently acting as, or
	 * {@code null}.
	 */
	@Nullable VirtualThread current() {
		return this.lock.isHeldByCurrentThread() ? this.current : null;
	}

	/**
	 * Sets the protocol thread that the calling thread acts as. The caller must hold the
	 * lock.
	 */
	void become(@Nullable VirtualThread thread) {
		this.current = thread;
	}

	long nanos() {
		return locked(this.time::nanos);
	}

	long wallMicros() {
		return this.beginMicros + nanos() / 1000;
	}

	/** Schedules an event. The caller must hold the lock. */
	void after(long delayNanos, Runnable event) {
		this.time.at(this.time.nanos() + delayNanos, event);
	}

	/** Returns the DNS records. The caller must hold the lock while using them. */
	VirtualNames names() {
		return this.names;
	}

	VirtualLifelines lifelines() {
		return this.lifelines;
	}

	Set<VirtualStreams> dialers() {
		return this.dialers;
	}

	Middleboxes middleboxes() {
		return this.middleboxes;
	}

	boolean isFree(InetSocketAddress address) {
		VirtualPort port = this.ports.get(address);
		return port == null || port.isClosed();
	}

	void bind(InetSocketAddress address, VirtualPort port) {
		this.ports.put(address, port);
	}

	void unbind(int host) {
		this.ports.values().removeIf((port) -> port.host() == host);
	}

	/** Rebinds the ports of a host to a new address. */
	void move(int host, InetAddress before, InetAddress after) {
		List<VirtualPort> moving = this.ports.values()
			.stream()
			.filter((port) -> port.host() == host && port.localAddress().getAddress().equals(before))
			.distinct()
			.toList();
		this.ports.values().removeAll(moving);
		moving.forEach((port) -> bind(port.moveTo(after), port));
	}

	/**
	 * Returns the fault model. It may be used only while no other thread uses the
	 * network.
	 */
	Network faults() {
		return this.faults;
	}

	/**
	 * Sends a UDP packet. The caller must hold the lock.
	 * @param whenRefused called later if the destination port is closed or a firewall
	 * rejects the packet
	 */
	void send(InetSocketAddress from, InetSocketAddress to, byte[] datagram, Runnable whenRefused) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		if (sender == null || recipient == null) {
			return;
		}
		if (this.middleboxes.rejectsUdp(sender.host(), recipient.host())) {
			if (!this.faults.isCut(sender.host(), recipient.host())) {
				answerFromMiddlebox(sender.host(), recipient.host(), whenRefused);
			}
		}
		else if (!this.middleboxes.dropsUdp(sender.host(), recipient.host())) {
			int lossesBefore = this.losses;
			this.carrier.send(sender.host(), recipient.host(), datagram, (arriving) -> {
				if (this.losses == lossesBefore) {
					arrive(from, to, arriving, whenRefused);
				}
			});
		}
	}

	/**
	 * Refuses a new TCP connection if a firewall or a stopped proxy is in its path. The
	 * caller must hold the lock.
	 * @param whenRefused called later if the connection is refused
	 * @return whether the connection is refused
	 */
	boolean refusesConnection(InetSocketAddress from, InetSocketAddress to, Runnable whenRefused) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		if (sender == null || recipient == null || !this.middleboxes.blocksTcp(sender.host(), recipient.host())
				|| this.faults.isCut(sender.host(), recipient.host())) {
			return false;
		}
		answerFromMiddlebox(sender.host(), recipient.host(), whenRefused);
		return true;
	}

	/**
	 * Returns whether both addresses exist and the path between their hosts is one of the
	 * given paths.
	 */
	boolean isBetween(InetSocketAddress from, InetSocketAddress to, Middleboxes.Paths paths) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		return sender != null && recipient != null && paths.includes(sender.host(), recipient.host());
	}

	/**
	 * Schedules the answer of a middlebox. The middlebox is halfway along the link, so
	 * the round trip takes one link latency.
	 */
	private void answerFromMiddlebox(int from, int to, Runnable answer) {
		after(this.faults.link(from, to).way(this.chanceOfStreams), answer);
	}

	/**
	 * Sends a TCP segment. The caller must hold the lock.
	 * @return {@code false} if the segment was dropped
	 */
	boolean stream(InetSocketAddress from, InetSocketAddress to, int bytes, Runnable arrival) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		if (sender == null || recipient == null || recipient.isSuspended()
				|| this.faults.isCut(sender.host(), recipient.host())
				|| this.middleboxes.blocksTcp(sender.host(), recipient.host())) {
			return false;
		}
		Link link = this.faults.link(sender.host(), recipient.host());
		if (bytes + Link.HEADERS > link.mtu()
				|| Link.strikes(Math.max(link.loss(), link.corruption()), this.chanceOfStreams)) {
			return false;
		}
		int lossesBefore = this.losses;
		after(link.way(this.chanceOfStreams), () -> {
			if (this.losses == lossesBefore) {
				arrival.run();
			}
		});
		return true;
	}

	/**
	 * Records that a stalled connection has lost a packet. The caller must hold the lock.
	 */
	void stalled(InetSocketAddress from, InetSocketAddress to) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		if (sender != null && recipient != null) {
			this.stalledAt.put(List.of(sender.host(), recipient.host()), this.time.nanos());
		}
	}

	/**
	 * Returns whether a connection from one host to another has lost a packet since the
	 * given time.
	 */
	boolean hasStalled(int from, int to, Duration since) {
		return this.stalledAt.getOrDefault(List.of(from, to), Long.MIN_VALUE) >= since.toNanos();
	}

	private void arrive(InetSocketAddress from, InetSocketAddress to, byte[] datagram, Runnable whenRefused) {
		VirtualPort recipient = this.ports.get(to);
		if (recipient == null) {
			return;
		}
		if (!recipient.isClosed()) {
			recipient.arrive(datagram, from);
			return;
		}
		VirtualPort sender = port(from);
		if (mayRefuse(to.getAddress(), from.getAddress()) && sender != null) {
			this.carrier.refuse(recipient.host(), sender.host(), whenRefused);
		}
	}

	/**
	 * Returns whether the host's ICMP rate limit toward every peer is within one message
	 * of its full burst.
	 */
	boolean hasRefusalsLeft(InetAddress host) {
		long rested = nanos() - (REFUSALS_AT_ONCE - 1) * NANOS_PER_REFUSAL;
		return this.refusedUntil.entrySet()
			.stream()
			.noneMatch((way) -> way.getKey().get(0).equals(host) && way.getValue() > rested);
	}

	/**
	 * Applies the ICMP rate limit. Every packet to a closed port uses up the budget, even
	 * if its sender ignores refusals.
	 */
	private boolean mayRefuse(InetAddress host, InetAddress peer) {
		if (!this.limitsRefusals || host.equals(peer)) {
			return true;
		}
		List<InetAddress> way = List.of(host, peer);
		long rested = this.time.nanos() - REFUSALS_AT_ONCE * NANOS_PER_REFUSAL;
		long until = Math.max(this.refusedUntil.getOrDefault(way, rested), rested) + NANOS_PER_REFUSAL;
		if (until > this.time.nanos()) {
			return false;
		}
		this.refusedUntil.put(way, until);
		return true;
	}

	/**
	 * Sends a message that is retransmitted until it arrives. The caller must hold the
	 * lock.
	 * @return {@code false} if there is no path
	 */
	boolean reach(InetSocketAddress from, InetSocketAddress to, Runnable arrival) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		return sender != null && recipient != null && !this.middleboxes.blocksTcp(sender.host(), recipient.host())
				&& this.carrier.reach(sender.host(), recipient.host(), arrival);
	}

	/**
	 * Returns the open or closed port at an address, or {@code null} if there is none.
	 */
	@Nullable VirtualPort port(InetSocketAddress address) {
		return this.ports.get(address);
	}

}
