package io.membership.node;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.membership.MemberStatusChangedEvent;
import org.jspecify.annotations.Nullable;

import io.membership.CidrBlock;
import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.InvalidPayloadException;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.MembershipState;
import io.membership.MembershipTransport;
import io.membership.PublishedEvent;
import io.membership.Stranger;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import io.membership.net.AddressBook;
import io.membership.net.DatagramPort;
import io.membership.net.Gate;
import io.membership.net.LifelinePort;
import io.membership.net.NodeAddress;
import io.membership.net.Platform;
import io.membership.net.ProtocolThread;
import io.membership.net.RefusalDetector;
import io.membership.net.SeedFinder;
import io.membership.net.StreamPort;
import io.membership.net.Survey;
import io.membership.ownership.SharedWork;
import io.membership.publication.Publications;
import io.membership.swim.Cancellable;
import io.membership.swim.Environment;
import io.membership.swim.LifelineListener;
import io.membership.swim.ProtocolState;
import io.membership.swim.SendResult;
import io.membership.swim.Sighting;
import io.membership.swim.SwimProtocol;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Decoded;
import io.membership.wire.SealingContext;
import io.membership.wire.Senders;

/**
 * One run of a node, from its start to its end: the protocol, the encoding and the socket
 * put together, and the thread that owns all of them.
 */
final class NodeRun implements Environment {

	/** How many datagrams are read before other sockets get their turn. */
	private static final int DATAGRAMS_PER_TURN = 256;

	/** 40 bytes instead of 20 (RFC 8200 §3, RFC 791 §3.1). */
	private static final int LONGER_HEADER_OF_IPV6 = 20;

	/** Half of the time that leaving may take in all. */
	private static final Duration GOODBYE_PATIENCE = Duration.ofSeconds(1);

	private final Platform platform;

	private final NodeAddress address;

	private final MemberView view;

	private final Listeners listeners;

	private final MembershipObserver observer;

	private final Failures failures;

	private final ProtocolThread loop;

	private final AddressBook addresses;

	private final Function<MemberUri, @Nullable InetSocketAddress> places = this::placeOf;

	private final SeedFinder seeds;

	private final RefusalDetector refusalProbes;

	private final LifelinePort lifelines;

	private final Invitations invitations;

	private final StreamPort streams;

	private final TcpPort tcpPort;

	private final Detours detours;

	private final Gate gate;

	private final DropLog drops;

	private final PathDuplicates duplicates;

	private final MemberLog log;

	private final Strangers strangers;

	private final LostDatagrams lost;

	private final Outbox outbox;

	private final SwimProtocol protocol;

	private final RandomGenerator random;

	private volatile DatagramPort socket;

	private final SealingContext sealing;

	private final long cluster;

	private final Set<Long> clusters;

	/** How others encrypt, where that may differ. */
	private final Map<MemberUri, MembershipCipher> heardCiphers = new ConcurrentHashMap<>();

	private volatile Encryption encryption;

	private DatagramCodec codec;

	/** Where the message came from that the protocol reads. */
	private @Nullable InetSocketAddress source;

	private final Survey.Repeater surveys;

	private volatile ProtocolState state;

	private boolean isStarted;

	/** Whether a process or this node's socket may be another than lifelines lead to. */
	private boolean hasMoved;

	private int followedMoves;

	/** Prepares a run; nothing happens until {@link #start()}. */
	NodeRun(Platform platform, MembershipTransport transport, DatagramPort socket, NodeAddress address, MemberUri self,
			MembershipOptions options, Encryption encryption, String clusterName, Set<String> acceptedNames,
			Seeds seeds, MemberView view, Listeners listeners, MembershipObserver observer, Failures failures) {
		this.platform = platform;
		this.address = address;
		this.random = platform.createRandom();
		this.state = new ProtocolState(platform.nanoTime(), 0, 0, 0, false, false, 0);
		this.view = view;
		this.log = new MemberLog(platform::nanoTime);
		this.listeners = listeners;
		this.observer = observer;
		this.failures = failures;
		this.socket = socket;
		this.sealing = new SealingContext(clusterName, acceptedNames, () -> view.self().uri(), new SecureRandom(),
				new Senders(), platform::wallMicros, platform::nanoTime);
		this.cluster = this.sealing.cluster();
		this.clusters = this.sealing.clusters();
		this.encryption = encryption;
		this.codec = DatagramCodec.of(encryption, this.sealing).sharing(view::kept);
		String threads = "membership-" + self.port();
		this.loop = platform.createProtocolThread(threads + "-protocol", this::publishState, this::unexpected);
		try {
			this.addresses = new AddressBook(threads + "-resolver", this.loop, platform.names(), failures::report);
			this.seeds = new SeedFinder(threads + "-seeds", this.loop, platform.names(), seeds.names(),
					seeds.providers(), observer::seedsFailed, failures::report);
			this.surveys = new Survey.Repeater(platform, this.loop);
			this.refusalProbes = this.loop.createRefusalDetector();
			this.protocol = new SwimProtocol(this, options, self, Publications::new);
			this.drops = new DropLog(clusterName, this.sealing::nameOf, observer, platform::nanoTime);
			this.duplicates = new PathDuplicates(address::isOwn, () -> address.survey().named(), platform::nanoTime);
			this.strangers = new Strangers(() -> Instant.EPOCH.plus(platform.wallMicros(), ChronoUnit.MICROS));
			this.gate = new Gate(platform::nanoTime, () -> this.protocol.options().maxDatagramsPerSource(),
					this::isOwn);
			this.lifelines = this.loop.createLifelines(this.gate::isOpenTo);
			this.invitations = new Invitations(this, view, this.lifelines, () -> socket().localAddress());
			this.lost = new LostDatagrams(() -> this.protocol.options().maxPacketSize(), platform::nanoTime,
					view::contains);
			this.streams = this.loop.createStreams((from) -> this.gate.isOpenTo(from) || address.isOwn(from));
			this.tcpPort = new TcpPort(transport, this, this.protocol::options, () -> socket().localAddress(),
					address::isAutoIncremented, new TcpDemand(this, view, this.addresses::allAt), this.streams,
					this::receiveByTcp);
			this.detours = new Detours(transport, this, this.protocol::options, view, this::socket, this.refusalProbes,
					this.streams, this.tcpPort);
			this.outbox = new Outbox(this::encode, this.addresses, this.detours, observer, this.lost, this.gate,
					view::isAlive, this.protocol::undeliverable);
			this.loop.whenDismissed(() -> {
				this.protocol.leave();
				this.log.close();
			});
			findMyself(self);
			listen(socket);
		}
		catch (Throwable ex) {
			this.loop.close();
			throw ex;
		}
	}

	/** Returns the encoding and the sizes of a node that does not run. */
	static WireFormat format(Encryption encryption) {
		MemberUri anybody = MemberUri.of("localhost", 0);
		return DatagramCodec.of(encryption, new SealingContext("", () -> anybody, new SecureRandom(), new Senders()));
	}

	/** Lets work be shared in this run; to be called before the start. */
	void share(SharedWork work, boolean isSearching) {
		work.begin(isSearching, this, this.protocol);
	}

	/** Starts the thread. */
	void start() {
		this.loop.start();
	}

	/** Opens the TCP port, takes the protocol's first steps, and waits for that. */
	void begin(Consumer<SwimProtocol> firstSteps) {
		this.loop.call(() -> {
			this.tcpPort.update();
			this.isStarted = true;
			firstSteps.accept(this.protocol);
			return true;
		});
	}

	/** Whether the group to which the thread belongs was closed, or this run was. */
	boolean isClosed() {
		return this.loop.isClosed();
	}

	/** Runs something on the protocol's thread and waits for it. */
	<T extends @Nullable Object> T call(Function<SwimProtocol, T> task) {
		return this.loop.call(() -> task.apply(this.protocol));
	}

	/** Runs something on the protocol's thread, some time. */
	void execute(Consumer<SwimProtocol> task) {
		this.loop.execute(() -> task.accept(this.protocol));
	}

	/**
	 * Waits for goodbyes to members whose names are still being looked up because this
	 * node never spoke to them, but not for ever.
	 */
	void awaitGoodbyes() {
		CompletableFuture<Void> goodbyes = call((running) -> this.outbox.goodbyes());
		Patience.await(GOODBYE_PATIENCE, (nanos) -> {
			try {
				goodbyes.get(nanos, TimeUnit.NANOSECONDS);
				return true;
			}
			catch (ExecutionException | TimeoutException ex) {
				return false;
			}
		});
	}

	/** Ends the thread and frees the port, whatever goes wrong with one of them. */
	void close() {
		close(this.loop);
		close(this.refusalProbes);
		close(this.seeds);
		close(this.addresses);
		close(this.socket);
		close(this.streams);
		// Whoever asks why they broke shall be refused
		close(this.lifelines);
		close(this.log::close);
	}

	private void close(AutoCloseable part) {
		try {
			part.close();
		}
		catch (Throwable ex) {
			this.failures.report("the end of this node", ex);
		}
	}

	/** Changes the encryption; to be called on the protocol's thread. */
	void setEncryption(Encryption changed) {
		Encryption before = this.encryption;
		DatagramCodec codecBefore = this.codec;
		this.encryption = changed;
		this.codec = DatagramCodec.of(changed, this.sealing).sharing(this.view::kept);
		try {
			this.protocol.encryptionChanged();
			this.heardCiphers.clear();
		}
		catch (InvalidPayloadException ex) {
			this.encryption = before;
			this.codec = codecBefore;
			throw ex;
		}
	}

	/**
	 * Restricts the networks; to be called before the start or on the protocol's thread.
	 */
	void setAllowedNetworks(Collection<CidrBlock> networks) {
		this.gate.open(networks);
	}

	/**
	 * Listens on another socket, if it is another; to be called on the protocol's thread.
	 */
	void listenOn(DatagramPort replacement) {
		DatagramPort old = this.socket;
		if (replacement != old) {
			listen(replacement);
			this.socket = replacement;
			this.hasMoved = true;
			try {
				this.tcpPort.update();
			}
			finally {
				this.loop.close(old);
			}
		}
	}

	/** Returns how the living encrypt, as far as known. May be called by any thread. */
	Map<MemberUri, MembershipCipher> ciphers() {
		Encryption used = this.encryption;
		MemberUri self = this.view.self().uri();
		Map<MemberUri, MembershipCipher> ciphers = new TreeMap<>();
		this.view.snapshot().forEach((uri, member) -> {
			boolean isClear = used.accepted().size() == 1 || uri.equals(self);
			MembershipCipher cipher = isClear ? used.cipher() : this.heardCiphers.get(uri);
			if (cipher != null && (member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT)) {
				ciphers.put(uri, cipher);
			}
		});
		return Collections.unmodifiableMap(ciphers);
	}

	/** Returns who sees what this node does. May be called by any thread, and waits. */
	Map<MemberUri, Boolean> agreement() {
		Map<MemberUri, Boolean> agreement = new TreeMap<>(call(SwimProtocol::agreement));
		agreement.keySet().removeIf((uri) -> !this.view.isAlive(uri));
		return Collections.unmodifiableMap(agreement);
	}

	/** Returns who is not heard, and no member. May be called by any thread. */
	List<Stranger> strangers() {
		return this.strangers.all().stream().filter((stranger) -> !this.view.isAlive(stranger.uri())).toList();
	}

	Set<MemberUri> reachedByTcp() {
		return this.detours.members();
	}

	TcpPort tcpPort() {
		return this.tcpPort;
	}

	DatagramPort socket() {
		return this.socket;
	}

	/** Returns how this run is doing. May be called by any thread. */
	MembershipState state(int eventBacklog) {
		ProtocolState last = this.state;
		return new MembershipState(true, this.socket.localAddress(),
				Duration.ofNanos(this.platform.nanoTime() - last.periodBegunNanos()),
				Duration.ofNanos(last.periodNanos()), last.pendingRumors(), eventBacklog, last.tombstones(),
				last.duplicateUri(), this.failures.count(),
				last.unanswered() ? Duration.ofNanos(this.platform.nanoTime() - last.answeredNanos()) : null);
	}

	/**
	 * Tells whether this node can rely on what it sees: it is not later with its next
	 * period than allowed, and no other process has its URI. May be called by any thread.
	 */
	boolean isReliable(Duration late) {
		ProtocolState last = this.state;
		long due = last.periodBegunNanos() + last.periodNanos();
		return !isClosed() && !last.duplicateUri() && this.platform.nanoTime() - due <= late.toNanos();
	}

	private void publishState() {
		this.listeners.flush();
		if (this.isStarted && !isClosed()) {
			this.tcpPort.update();
		}
		ProtocolState before = this.state;
		this.state = this.protocol.state();
		if (this.state.periodBegunNanos() != before.periodBegunNanos()) {
			this.listeners.checkProgress();
			followMoves();
			this.log.sumUp();
		}
		if (this.listeners.checkOwners()) {
			// Keys that change hands have another owner when the hand-over is over
			schedule(this.protocol.options().protocolPeriod(), () -> {
			});
		}
	}

	private void followMoves() {
		int moves = this.addresses.moves();
		if (this.hasMoved || this.followedMoves != moves) {
			this.invitations.follow();
			this.hasMoved = false;
			this.followedMoves = moves;
		}
	}

	private void unexpected(Throwable error) {
		this.failures.report("the protocol", error);
	}

	// Receiving

	private void listen(DatagramPort listening) {
		DatagramPort.Receiver receiver = (buffer, length, from) -> receiveGuarded(buffer, length, from, null);
		this.loop.register(listening, () -> {
			int received = 0;
			while (received < DATAGRAMS_PER_TURN && listening.receive(receiver)) {
				received++;
			}
		});
	}

	/** A proxy on this host, such as a sidecar, brings the datagrams of everybody. */
	private boolean receiveByTcp(byte[] datagram, InetSocketAddress from, InetSocketAddress origin) {
		return receiveGuarded(datagram, datagram.length, this.address.isOwn(from.getAddress()) ? origin : from, origin);
	}

	/**
	 * Whatever is wrong with a datagram, the next one is read.
	 * @param origin where the sender says it listens, if it came by TCP
	 * @return whether it was a message
	 */
	private boolean receiveGuarded(byte[] buffer, int length, InetSocketAddress from,
			@Nullable InetSocketAddress origin) {
		try {
			return receive(buffer, length, from, origin);
		}
		catch (Throwable ex) {
			this.gate.failed(from);
			this.failures.report("the reading of a datagram of " + length + " bytes from " + from, ex);
			return false;
		}
	}

	private boolean receive(byte[] buffer, int length, InetSocketAddress from, @Nullable InetSocketAddress origin) {
		this.observer.receivedBytes(length);
		DropReason refusal = this.gate.refusal(from);
		if (refusal != null) {
			this.drops.dropped(refusal, from);
			return false;
		}
		Decoded decoded = this.protocol.inbox().isOversized(length) ? new Decoded.Dropped(DropReason.OVERSIZED)
				: this.codec.decode(buffer, length);
		if (decoded instanceof Decoded.Dropped dropped) {
			if (dropped.reason() != DropReason.REPLAYED || !this.duplicates.isDuplicate(buffer, length, from)) {
				drop(dropped, from);
			}
		}
		else if (decoded instanceof Decoded.Understood understood) {
			if (this.codec.lastCipher() == MembershipCipher.AES_256_GCM) {
				this.duplicates.accepted(buffer, length, from);
			}
			Message message = (origin != null || isReference()) ? understood.message()
					: LookupRequests.withObservedSender(understood.message(), from, this.view::contains);
			this.gate.understood(from);
			this.protocol.inbox().credit(message.sender(), length);
			this.strangers.understood(from);
			this.observer.received(message.type());
			this.lost.received(message);
			for (int i = 0; i < understood.skipped(); i++) {
				this.observer.dropped(DropReason.BAD_EVENT);
			}
			hear(message, (origin != null) ? origin : from, origin != null);
		}
		return decoded instanceof Decoded.Understood;
	}

	private void hear(Message message, InetSocketAddress from, boolean byTcp) {
		if (message.sender() != null) {
			this.detours.heard(message, from, this.addresses.known(message.sender()), byTcp);
			if (!isReference()) {
				this.addresses.heard(message.sender(), from);
			}
			if (this.encryption.accepted().size() > 1 && this.view.contains(message.sender())) {
				this.heardCiphers.put(message.sender(), this.codec.lastCipher());
			}
		}
		for (Rumor rumor : message.rumors()) {
			if (rumor.status() == MemberStatus.ALIVE && rumor.supplement().address() != 0 && !isReference()
					&& !leadsHere(rumor)) {
				this.addresses.told(rumor.uri(), rumor.supplement().address());
			}
		}
		this.source = from;
		this.protocol.inbox().receive(message);
		if (message instanceof Message.Lifeline lifeline) {
			this.invitations.receive(lifeline);
		}
	}

	/** Containers and bridges of different hosts may all have the same address. */
	private boolean leadsHere(Rumor rumor) {
		return rumor.uri().port() == this.socket.localAddress().getPort()
				&& this.address.listensAt(rumor.supplement().address());
	}

	/**
	 * Whether a datagram is one of this node's own, which it needs to hear. The system
	 * chooses from which address of this host it comes.
	 */
	private boolean isOwn(InetSocketAddress from) {
		boolean isSamePort = from.getPort() == this.socket.localAddress().getPort();
		return (isSamePort && this.address.isOwn(from.getAddress()))
				|| from.equals(this.addresses.known(this.view.self().uri()));
	}

	/** The reference sends only to where a name leads, and as much over IPv6. */
	private boolean isReference() {
		return this.protocol.options().extensions().isEmpty();
	}

	private void drop(Decoded.Dropped dropped, InetSocketAddress from) {
		this.gate.failed(from);
		if (dropped.reason() == DropReason.OTHER_CLUSTER) {
			foreign(dropped.sender(), dropped.cluster());
			return;
		}
		this.drops.dropped(dropped.reason(), from);
		if (dropped.isUnreadable()) {
			this.strangers.unreadable(from, dropped.reason());
			this.addresses.allAt(from).forEach(this.protocol::receiveUnreadable);
		}
	}

	private byte[] encode(MemberUri to, Message message) {
		return this.codec.encode(message, this.protocol.recipient(to, message));
	}

	// The environment of the protocol

	@Override
	public SendResult send(MemberUri to, Message message) {
		byte[] datagram = encode(to, message);
		if (datagram.length > this.protocol.options().maxPacketSize()) {
			this.observer.dropped(DropReason.TOO_LARGE);
			return SendResult.TOO_LARGE;
		}
		return this.outbox.send(to, message, datagram);
	}

	@Override
	public void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		byte[] datagram = encode(to, message);
		if (datagram.length <= this.protocol.options().maxPacketSize()) {
			this.outbox.probeRefusal(to, message, datagram, onRefused);
		}
	}

	@Override
	public int inOnePiece(MemberUri to, int maxPacketSize) {
		return (this.addresses.isIpv6(to) && !isReference()) ? maxPacketSize - LONGER_HEADER_OF_IPV6 : maxPacketSize;
	}

	@Override
	public void largePacketsLost(MemberUri member) {
		this.lost.warn(member);
	}

	@Override
	public boolean acceptLifelines(boolean accepted) {
		return accepted && this.lifelines != LifelinePort.NONE;
	}

	@Override
	public Cancellable openLifeline(MemberUri member, LifelineListener whenOver) {
		return this.invitations.keep(member, whenOver);
	}

	@Override
	public @Nullable InetSocketAddress placeOf(MemberUri member) {
		return this.addresses.known(member);
	}

	@Override
	public boolean isSameHost(MemberUri one, MemberUri other) {
		if (one.host().equals(other.host())) {
			return true;
		}
		InetSocketAddress first = placeOf(one);
		InetSocketAddress second = placeOf(other);
		return first != null && second != null && first.getAddress().equals(second.getAddress());
	}

	@Override
	public Duration connectionDelay(MemberUri member) {
		return this.detours.connectionDelay(placeOf(member));
	}

	@Override
	public boolean isReachedOnlyByTcp(MemberUri member) {
		return this.detours.isReachedOnlyByTcp(placeOf(member));
	}

	@Override
	public void recheckAddress(MemberUri member) {
		this.addresses.recheck(member);
		lookAfterMyself();
	}

	/** What others are told of a name that does not lead here yet holds for this node. */
	private void findMyself(MemberUri self) {
		int ipv4 = this.address.ipv4Behind(self);
		if (ipv4 != 0 && !this.address.isNamedRightly() && !isReference()) {
			this.addresses.told(self, ipv4);
		}
	}

	/** Whoever gets no answer may itself have moved. */
	private void lookAfterMyself() {
		MemberUri self = this.view.self().uri();
		findMyself(self);
		this.surveys.repeat(this.address.survey(), self, (found) -> {
			if (self.equals(this.view.self().uri())) {
				follow(self, found);
			}
		});
	}

	private void follow(MemberUri before, Survey found) {
		MemberUri current = this.address.currentUri(before, found);
		findMyself(current);
		if (!current.equals(before)) {
			this.view.renameSelf(current);
			this.protocol.moveTo(current);
			this.protocol.markLeft(before);
		}
	}

	@Override
	public void confirmAddress(MemberUri member) {
		if (this.source != null) {
			this.addresses.answered(member, this.source);
		}
	}

	@Override
	public void reached(MemberUri member, @Nullable MemberUri via) {
		this.view.setVia(member, via);
	}

	@Override
	public Collection<MemberUri> at(MemberUri uri) {
		return this.addresses.sharing(uri);
	}

	@Override
	public void findSeeds(Consumer<Collection<MemberUri>> whenFound) {
		this.seeds.find(whenFound);
	}

	@Override
	public boolean isSearchFailing() {
		return this.seeds.isFailing();
	}

	@Override
	public boolean isNameMissing(Collection<MemberUri> greeted) {
		return this.seeds.isNameMissing() || greeted.stream().anyMatch((seed) -> this.addresses.known(seed) == null);
	}

	@Override
	public long nowMicros() {
		return this.platform.wallMicros();
	}

	@Override
	public long nanoTime() {
		return this.platform.nanoTime();
	}

	@Override
	public long cluster() {
		return this.cluster;
	}

	@Override
	public Set<Long> clusters() {
		return this.clusters;
	}

	@Override
	public List<Integer> keys() {
		return this.encryption.fingerprints();
	}

	@Override
	public int ownAddress() {
		return this.address.ipv4Behind(this.view.self().uri());
	}

	@Override
	public void foreign(@Nullable MemberUri peer, long cluster) {
		if (peer != null) {
			this.strangers.foreign(peer, this.sealing.nameOf(cluster));
		}
		this.drops.foreign(peer, cluster);
	}

	@Override
	public RandomGenerator random() {
		return this.random;
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable task) {
		return this.loop.schedule(delay, task);
	}

	@Override
	public WireFormat format() {
		return this.codec;
	}

	@Override
	public List<MemberUri> broadcastAddresses(int port) {
		lookAfterMyself();
		return this.address.survey()
			.broadcasts()
			.stream()
			.map((address) -> MemberUri.of(new InetSocketAddress(address, port)))
			.toList();
	}

	@Override
	public void show(Sighting member) {
		this.hasMoved |= this.view.put(member);
		if (member.known().status() != MemberStatus.ALIVE) {
			this.addresses.recheck(member.known().uri());
		}
		else {
			this.strangers.joined(member.known().uri(), this.places);
		}
	}

	@Override
	public void hide(MemberUri uri) {
		this.view.remove(uri);
		this.hasMoved = true;
		InetSocketAddress address = this.addresses.known(uri);
		if (address != null && this.addresses.allAt(address).stream().noneMatch(this.view::contains)) {
			this.detours.forget(address);
		}
		this.addresses.forget(uri);
		this.lost.forget(uri);
		this.detours.forget(uri);
		this.heardCiphers.remove(uri);
	}

	@Override
	public void changed(Supplier<MembershipEvent> event) {
		MembershipEvent happened = event.get();
		if (happened instanceof MemberStatusChangedEvent && happened.member().status() == MemberStatus.DEAD) {
			this.detours.died(placeOf(happened.member().uri()));
		}
		this.log.write(() -> happened);
		this.listeners.publish(happened);
	}

	@Override
	public void deliver(PublishedEvent event) {
		PublishedEventDispatcher dispatcher = this.listeners.published();
		dispatcher.enqueue(event);
	}

	@Override
	public MembershipObserver observer() {
		return this.observer;
	}

}
