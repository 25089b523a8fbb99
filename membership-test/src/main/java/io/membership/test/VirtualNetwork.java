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
 * A network in memory and virtual time on whose hosts whole nodes run, as
 * {@link Membership}: the real engine with its real datagrams, but no sockets.
 * {@link SimulatedMesh} is for the study of large meshes; this is for tests of what
 * listens to a node.
 * <p>
 * Time passes only in {@link #run} and {@link #runUntil}, and while somebody waits for
 * the result of {@link Membership#probeUri}. It begins with the real time of day. Any
 * name is known to the network unless {@link #name} says otherwise, and whatever is sent
 * to somebody who never existed is lost.
 * <p>
 * Thread-safe. Nodes may be used while time passes, and wait meanwhile.
 * <p>
 * It replaces the machine and not the node, because a mock has only the order of events
 * that its author expects. The members of {@link SimulatedMesh} are the bare protocol, so
 * a {@link Membership} over them would repeat the whole facade. Listeners keep a real
 * thread, so they do not see the test's transaction or security context. A real platform
 * without threads or UDP would begin at the same interface.
 */
public final class VirtualNetwork {

	/** Linux' {@code net.ipv4.icmp_ratelimit}. */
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

	/** Until when one address has used up what it may refuse to another. */
	private final Map<List<InetAddress>, Long> refusedUntil = new HashMap<>();

	/** Connections leave the chance of datagrams as it is. */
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
	 * @param seed what chance follows from: the same seed and the same calls, the same
	 * course of things
	 */
	public VirtualNetwork(long seed) {
		this(seed, Instant.now());
	}

	/** Creates a network whose time of day is always the same, too. */
	VirtualNetwork(long seed, Instant begin) {
		this.random = new SplittableRandom(seed);
		this.chanceOfStreams = new SplittableRandom(~seed);
		this.carrier = new Carrier(this.time, this.faults, this.random);
		this.beginMicros = ChronoUnit.MICROS.between(Instant.EPOCH, begin);
	}

	/**
	 * Creates a host for one node. Several of them may share a name, as processes do.
	 * @param name a host name or an IP address
	 * @return a host, for
	 * {@link io.membership.MembershipBuilder#platform(io.membership.net.Platform)}
	 */
	public VirtualHost host(String name) {
		return locked(() -> new VirtualHost(this, ++this.hosts, name, this.random.split()));
	}

	/**
	 * Lets a name lead to hosts, from the next look-up on.
	 * @param name any name; without this it is that of one host
	 * @param hosts the hosts; none: the name does not resolve
	 */
	public void name(String name, VirtualHost... hosts) {
		locked(() -> {
			this.names.give(name, Stream.of(hosts).map(VirtualHost::address).toList());
			return true;
		});
	}

	/**
	 * Lets a service be somewhere, from the next look-up on, as SRV records in DNS do.
	 * @param name the full name of the service; without this it is nowhere
	 * @param members where it is
	 */
	public void service(String name, MemberUri... members) {
		locked(() -> {
			this.names.serve(name, List.of(members));
			return true;
		});
	}

	/**
	 * Separates some hosts from all others; they still reach each other.
	 * @param island the hosts
	 */
	public void isolate(Collection<VirtualHost> island) {
		locked(() -> this.faults.isolate(island.stream().map(VirtualHost::number).toList()));
	}

	/**
	 * Separates two hosts from each other; others still reach both.
	 * @param one a host
	 * @param other another one
	 */
	public void cut(VirtualHost one, VirtualHost other) {
		locked(() -> this.faults.cut(one.number(), other.number()).cut(other.number(), one.number()));
	}

	/**
	 * Drops UDP from some hosts to others until {@link #heal}, as a firewall does. TCP
	 * passes, and so does UDP the other way.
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
	 * connection stalls when it sends in that direction. Open lifelines stay intact,
	 * because they are idle. Packets in the other direction pass.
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
			throw new IllegalArgumentException("away is " + away + ": use zero or a positive duration");
		}
		Middleboxes.Paths proxied = Middleboxes.acrossBoundaryOf(behind);
		locked(() -> {
			this.lifelines.sever(proxied);
			this.dialers.forEach((dialer) -> dialer.reset(proxied));
			after(away.toNanos(), this.middleboxes.filter(Verdict.REJECT_TCP, proxied));
			return true;
		});
	}

	/** Loses all datagrams that are under way. */
	public void loseDatagrams() {
		locked(() -> this.losses++);
	}

	/**
	 * Lets a host tell another one only six times at once, and then once a second, that
	 * nobody listens at a port, as Linux does. A crash may then look like a hang.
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
	 * Sets the quality of all links.
	 * @param link the link, {@link Link#LAN} unless set
	 */
	public void links(Link link) {
		locked(() -> this.faults.everywhere(link));
	}

	/**
	 * Returns the virtual time since the network exists.
	 * @return the time
	 */
	public Duration elapsed() {
		return locked(this.time::elapsed);
	}

	/**
	 * Lets time pass.
	 * @param duration how much
	 */
	public void run(Duration duration) {
		runUntil(() -> false, duration);
	}

	/**
	 * Lets time pass until something is the case.
	 * @param condition what; asked after everything that happens
	 * @param limit how much time may pass
	 * @return whether it was the case before that
	 */
	public boolean runUntil(BooleanSupplier condition, Duration limit) {
		return locked(() -> this.time.runUntil(condition, limit));
	}

	// For hosts

	<T extends @Nullable Object> T locked(Supplier<T> action) {
		this.lock.lock();
		try {
			return action.get();
		}
		finally {
			this.lock.unlock();
		}
	}

	/** Tells which of the nodes' threads the caller is at the moment, if any. */
	@Nullable VirtualThread current() {
		return this.lock.isHeldByCurrentThread() ? this.current : null;
	}

	/** Becomes a thread of a node, or none; to be called with the lock. */
	void become(@Nullable VirtualThread thread) {
		this.current = thread;
	}

	long nanos() {
		return locked(this.time::nanos);
	}

	long wallMicros() {
		return this.beginMicros + nanos() / 1000;
	}

	/** Does something later; to be called with the lock. */
	void after(long delayNanos, Runnable event) {
		this.time.at(this.time.nanos() + delayNanos, event);
	}

	/** Returns the names; to be used with the lock. */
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

	/** Lets the ports of a host be at another address. */
	void move(int host, InetAddress before, InetAddress after) {
		List<VirtualPort> moving = this.ports.values()
			.stream()
			.filter((port) -> port.host() == host && port.localAddress().getAddress().equals(before))
			.distinct()
			.toList();
		this.ports.values().removeAll(moving);
		moving.forEach((port) -> bind(port.moveTo(after), port));
	}

	/** Returns the faults, to be used while nobody else uses the network. */
	Network faults() {
		return this.faults;
	}

	/**
	 * Sends a datagram; to be called with the lock.
	 * @param whenRefused called later if nobody listens there any more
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
	 * Refuses a new TCP connection if a firewall or a stopped proxy is in its path; to be
	 * called with the lock.
	 * @param whenRefused called later, if the connection is refused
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

	/** Returns whether both addresses exist and their hosts are on one of some paths. */
	boolean isBetween(InetSocketAddress from, InetSocketAddress to, Middleboxes.Paths paths) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		return sender != null && recipient != null && paths.includes(sender.host(), recipient.host());
	}

	/** A middlebox is halfway along the link, so its answer takes one link latency. */
	private void answerFromMiddlebox(int from, int to, Runnable answer) {
		after(this.faults.link(from, to).way(this.chanceOfStreams), answer);
	}

	/**
	 * Sends a packet of a connection; to be called with the lock.
	 * @return whether it is on its way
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
	 * Records that a stalled connection has lost a packet; to be called with the lock.
	 */
	void stalled(InetSocketAddress from, InetSocketAddress to) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		if (sender != null && recipient != null) {
			this.stalledAt.put(List.of(sender.host(), recipient.host()), this.time.nanos());
		}
	}

	/** Returns whether a connection from one host to another has lost a packet lately. */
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

	/** Whether a host may refuse a burst to each of the others, all but one at least. */
	boolean hasRefusalsLeft(InetAddress host) {
		long rested = nanos() - (REFUSALS_AT_ONCE - 1) * NANOS_PER_REFUSAL;
		return this.refusedUntil.entrySet()
			.stream()
			.noneMatch((way) -> way.getKey().get(0).equals(host) && way.getValue() > rested);
	}

	/** Each datagram counts, whether or not its sender listens for a refusal. */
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
	 * Lets something arrive that is sent until it does; to be called with the lock.
	 * @return whether there is a way
	 */
	boolean reach(InetSocketAddress from, InetSocketAddress to, Runnable arrival) {
		VirtualPort sender = port(from);
		VirtualPort recipient = port(to);
		return sender != null && recipient != null && !this.middleboxes.blocksTcp(sender.host(), recipient.host())
				&& this.carrier.reach(sender.host(), recipient.host(), arrival);
	}

	/** Returns who has an address, if anybody does or did. */
	@Nullable VirtualPort port(InetSocketAddress address) {
		return this.ports.get(address);
	}

}
