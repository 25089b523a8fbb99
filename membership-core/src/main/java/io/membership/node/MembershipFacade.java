package io.membership.node;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.membership.CidrBlock;
import io.membership.Encryption;
import io.membership.EventRejectedException;
import io.membership.InvalidOptionException;
import io.membership.InvalidPayloadException;
import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipCipher;
import io.membership.MembershipListener;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.MembershipState;
import io.membership.MembershipTransport;
import io.membership.Ownership;
import io.membership.ProbeResult;
import io.membership.PublishedEventListener;
import io.membership.Stranger;
import io.membership.Subscription;
import io.membership.ViewDifference;
import io.membership.message.Payload;
import io.membership.message.Room;
import io.membership.net.DatagramPort;
import io.membership.net.NodeAddress;
import io.membership.net.Platform;
import io.membership.net.SelfCheck;
import io.membership.net.Survey;
import io.membership.ownership.SharedWork;
import io.membership.publication.Publications;
import io.membership.swim.SwimProtocol;
import io.membership.wire.DatagramCodec;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Membership} across restarts. While the node runs, calls are passed to
 * the protocol thread. While it is stopped, changes are stored for the next start.
 * <p>
 * Spring injects beans before it starts them, and can restart a context. This object
 * therefore outlives each {@link NodeRun}: every start creates a new one, and protocol
 * state is never reset. Closing leaves the cluster gracefully, because a closed resource
 * should not look like a crash.
 */
public final class MembershipFacade implements Membership {

	/** How long closing waits for the listeners. */
	private static final Duration PATIENCE = Duration.ofSeconds(2);

	private static final ProbeResult NOT_PROBED = new ProbeResult.NotSent("an unexpected error occurred; see the log");

	private final ReentrantLock lock = new ReentrantLock();

	private final Platform platform;

	private final NodeAddress address;

	private final MembershipTransport transport;

	private final BooleanSupplier serversStarted;

	private final Seeds seeds;

	private final SharedWork work;

	private final MembershipObserver observer;

	private final Failures failures;

	private final Listeners listeners;

	private final MemberView view;

	private final NextRun nextRun;

	private final String clusterName;

	private final Set<String> acceptedNames;

	private final SnapshotKeeper snapshots;

	private volatile MembershipOptions options;

	private volatile Encryption encryption;

	private volatile Set<CidrBlock> allowedNetworks;

	private volatile @Nullable NodeRun node;

	/**
	 * Creates a stopped node.
	 * @param settings the node's settings
	 * @throws InvalidPayloadException if the payload contains a value of an unsupported
	 * type or does not fit into one packet
	 */
	public MembershipFacade(NodeSettings settings) {
		this.platform = settings.platform();
		this.address = settings.address().needTcp(settings.transport() == MembershipTransport.TCP);
		this.transport = settings.transport();
		this.serversStarted = settings.serversStarted();
		this.seeds = settings.seeds();
		this.failures = new Failures(() -> settings.observers().forEach(MembershipObserver::protocolFailed));
		this.work = new SharedWork(this, this.platform::nanoTime, this::isReliable);
		this.observer = new Observers(Stream.concat(Stream.of(this.work), settings.observers().stream()).toList(),
				this.failures);
		this.listeners = new Listeners(this.observer, this.failures, this.platform::createEventThread, this.work);
		this.options = settings.options();
		this.encryption = settings.encryption();
		this.clusterName = settings.clusterName();
		this.acceptedNames = settings.acceptedClusterNames();
		this.allowedNetworks = settings.allowedNetworks();
		this.nextRun = new NextRun(NodeEncryption.format(this.encryption).emptyPayload(), settings.allowedMembers());
		this.view = new MemberView(this.nextRun.stopped(this.address.expectedUri()),
				this.platform.createRandom().nextLong());
		this.snapshots = new SnapshotKeeper(settings.snapshotFile(), this.failures);
		setPayload(settings.payload());
		settings.listeners().forEach(this::subscribe);
	}

	// Lifecycle

	@Override
	public void start() {
		locked(() -> {
			if (this.node != null && this.node.isClosed()) {
				stopNode(SwimProtocol::stop, false);
			}
			if (this.node == null) {
				startNode();
			}
			return true;
		});
	}

	private void startNode() {
		DatagramPort socket = this.address.bind();
		NodeRun starting = null;
		try {
			MemberUri self = this.address.boundUri();
			new SelfCheck(this.platform).requireReachable(self, this.seeds.listed());
			starting = new NodeRun(this.platform, this.transport, socket, this.address, self, this.options,
					this.encryption, this.clusterName, this.acceptedNames, this.seeds, this.view, this.listeners,
					this.observer, this.failures);
			starting.setAllowedNetworks(this.allowedNetworks);
			starting.tcpPort().deferUntil(this.serversStarted);
			this.nextRun.recall(this.snapshots, self);
			this.listeners.start("membership-" + self.port());
			this.view.keepOnly(this.nextRun.stopped(self));
			starting.share(this.work, this.seeds.leadElsewhere(self));
			starting.start();
			this.node = starting;
			starting.begin(this::begin);
			this.snapshots.start("membership-" + self.port() + "-snapshot", () -> this.nextRun.snapshot(this.view));
		}
		catch (Throwable ex) {
			this.node = null;
			if (starting != null) {
				starting.close();
			}
			socket.close();
			this.snapshots.release(null);
			this.snapshots.await();
			this.listeners.release().await(PATIENCE);
			throw ex;
		}
	}

	private void begin(SwimProtocol protocol) {
		this.nextRun.begin(protocol);
		protocol.join(this.seeds.members(), this.seeds.broadcastPort());
	}

	@Override
	public boolean leave() {
		return stopNode(SwimProtocol::leave, true);
	}

	@Override
	public void close() {
		end(SwimProtocol::leave, true);
	}

	@Override
	public void crash() {
		end(SwimProtocol::stop, false);
	}

	/**
	 * Stops the node and its listener threads. Only the wait happens outside the lock, so
	 * that a concurrent start does not have its listener threads shut down.
	 */
	private void end(Consumer<SwimProtocol> goodbye, boolean orderly) {
		locked(() -> {
			stopNode(goodbye, orderly);
			return this.listeners.release();
		}).await(PATIENCE);
	}

	private boolean stopNode(Consumer<SwimProtocol> goodbye, boolean orderly) {
		return locked(() -> {
			NodeRun running = this.node;
			if (running == null) {
				return false;
			}
			sayGoodbye(running, goodbye, orderly);
			this.node = null;
			running.close();
			this.snapshots.await();
			this.nextRun.rememberIncarnation(this.view);
			this.view.keepOnly(this.nextRun.stopped(this.view.self().uri()));
			this.work.end();
			this.listeners.checkOwners();
			return true;
		});
	}

	/**
	 * Saves the state for the next start and stops the protocol. Errors are reported, not
	 * thrown, so that the shutdown always completes.
	 */
	private void sayGoodbye(NodeRun running, Consumer<SwimProtocol> goodbye, boolean orderly) {
		try {
			Snapshot last = this.nextRun.snapshot(this.view);
			this.nextRun.rememberContacts(last);
			this.snapshots.release(orderly ? last : null);
			running.call((protocol) -> {
				this.nextRun.setPayload(protocol.payload());
				goodbye.accept(protocol);
				return true;
			});
			running.awaitGoodbyes();
		}
		catch (RejectedExecutionException ex) {
			// The protocol thread has ended, for example with its event loop group, so
			// nothing can be sent
		}
		catch (Throwable ex) {
			this.failures.report("leaving the cluster", ex);
		}
	}

	@Override
	public void reinit(String host, int port) {
		MemberUri wish = MemberUri.of(host, port);
		locked(() -> {
			NodeRun running = this.node;
			if (running != null) {
				Survey survey = Survey.of(this.platform, wish.host());
				return running.call((protocol) -> move(wish, survey, running, protocol));
			}
			this.address.moveTo(wish, null);
			this.view.keepOnly(this.nextRun.stopped(this.address.expectedUri()));
			return true;
		});
	}

	private boolean move(MemberUri wish, Survey survey, NodeRun running, SwimProtocol protocol) {
		Room.checkPayload(protocol.payload(), wish, running.format(), this.options);
		DatagramPort socket = this.address.moveTo(wish, running.socket());
		try {
			if (socket != null) {
				running.listenOn(socket);
			}
		}
		finally {
			// The address has changed, even if another process took the TCP port after it
			// was checked
			MemberUri self = this.address.movedUri(survey);
			this.view.renameSelf(self);
			protocol.moveTo(self);
		}
		return true;
	}

	// Queries

	@Override
	public Member myself() {
		return this.view.self();
	}

	@Override
	public Optional<Member> member(MemberUri uri) {
		return Optional.ofNullable(this.view.get(uri));
	}

	@Override
	public Map<MemberUri, Member> members() {
		return this.view.snapshot();
	}

	@Override
	public Map<MemberUri, List<String>> keyFingerprints() {
		return this.view.keyFingerprints();
	}

	@Override
	public Map<MemberUri, MembershipCipher> ciphers() {
		NodeRun running = this.node;
		return (running != null) ? running.ciphers() : Map.of();
	}

	@Override
	public Map<MemberUri, Boolean> agreement() {
		NodeRun running = this.node;
		try {
			return (running != null) ? running.agreement() : Map.of();
		}
		catch (RejectedExecutionException ex) {
			// The node stopped concurrently
			return Map.of();
		}
	}

	@Override
	public Set<MemberUri> reachedByTcp() {
		NodeRun running = this.node;
		return (running != null) ? running.reachedByTcp() : Set.of();
	}

	@Override
	public OptionalInt boundTcpPort() {
		NodeRun running = this.node;
		return (running != null && running.tcpPort().isBound())
				? OptionalInt.of(running.socket().localAddress().getPort()) : OptionalInt.empty();
	}

	@Override
	public List<Stranger> strangers() {
		NodeRun running = this.node;
		return (running != null) ? running.strangers() : List.of();
	}

	@Override
	public Encryption encryption() {
		return this.encryption;
	}

	@Override
	public MembershipOptions options() {
		return this.options;
	}

	@Override
	public MembershipState state() {
		NodeRun running = this.node;
		int backlog = this.listeners.backlog();
		return (running != null && !running.isClosed()) ? running.state(backlog)
				: new MembershipState(false, null, null, null, 0, backlog, 0, false, this.failures.count());
	}

	@Override
	public Ownership ownership(String name) {
		return this.work.get(name);
	}

	@Override
	public Optional<MemberUri> owner(String name, String key) {
		return this.work.owner(name, key);
	}

	@Override
	public List<String> workNames() {
		return this.work.names();
	}

	private boolean isReliable() {
		NodeRun running = this.node;
		return running != null && running.isReliable(this.options.protocolPeriod());
	}

	// Commands

	@Override
	public void addMember(MemberUri uri) {
		tell((protocol) -> protocol.addMember(uri), () -> this.nextRun.add(uri));
	}

	@Override
	public void doubt(MemberUri uri) {
		if (this.view.contains(uri)) {
			post((protocol) -> protocol.doubt(uri));
		}
	}

	@Override
	public CompletableFuture<ProbeResult> probeUri(MemberUri uri) {
		return ask((protocol, answer) -> protocol.probe(uri, answer), SwimProtocol.NOT_RUNNING, NOT_PROBED);
	}

	@Override
	public CompletableFuture<Optional<List<ViewDifference>>> compareWith(MemberUri uri) {
		return ask((protocol, answer) -> protocol.compareWith(uri, answer), Optional.empty(), Optional.empty());
	}

	/**
	 * Runs an asynchronous request on the protocol thread. The future completes even if
	 * the node is stopped or the request throws.
	 */
	private <T> CompletableFuture<T> ask(BiConsumer<SwimProtocol, Consumer<T>> question, T ifStopped, T ifFailed) {
		CompletableFuture<T> future = this.platform.createFuture();
		boolean isAsked = post((protocol) -> {
			try {
				question.accept(protocol, (answer) -> complete(future, answer));
			}
			catch (Throwable ex) {
				complete(future, ifFailed);
				throw ex;
			}
		});
		return isAsked ? future : CompletableFuture.completedFuture(ifStopped);
	}

	/**
	 * Submits a task to the protocol thread without waiting, and returns whether the node
	 * is running.
	 */
	private boolean post(Consumer<SwimProtocol> task) {
		NodeRun running = this.node;
		try {
			if (running != null) {
				running.execute(task);
			}
			return running != null;
		}
		catch (RejectedExecutionException ex) {
			// The node stopped concurrently
			return false;
		}
	}

	/**
	 * Completes a future on another thread, or on this thread if that fails for lack of
	 * memory.
	 */
	private static <T> void complete(CompletableFuture<T> future, T result) {
		try {
			future.completeAsync(() -> result);
		}
		catch (Throwable ex) {
			future.complete(result);
			throw ex;
		}
	}

	@Override
	public int broadcast(int broadcastPort) {
		if (broadcastPort < 1 || broadcastPort > 65535) {
			throw new IllegalArgumentException("Port " + broadcastPort + " is not in the range 1 to 65535");
		}
		return either((protocol) -> protocol.broadcast(broadcastPort), () -> 0);
	}

	@Override
	public void setPayload(Map<String, ? extends @Nullable Object> changes) {
		Map<String, ? extends @Nullable Object> encoded = DatagramCodec.encoded(changes);
		tell((protocol) -> protocol.setPayload(encoded), () -> {
			Payload changed = this.nextRun.payload().with(encoded);
			checkFits(changed, this.encryption, this.options);
			this.nextRun.setPayload(changed);
			this.view.keepOnly(this.nextRun.stopped(this.view.self().uri()));
		});
	}

	@Override
	public boolean markLeft(MemberUri uri) {
		return either((protocol) -> protocol.markLeft(uri), () -> false);
	}

	@Override
	public void removeMember(MemberUri uri) {
		tell((protocol) -> protocol.removeMember(uri), () -> this.nextRun.remove(uri));
	}

	@Override
	public void setAllowedMembers(Collection<MemberUri> uris) {
		Set<MemberUri> copy = Set.copyOf(uris);
		tell((protocol) -> {
			this.nextRun.setAllowed(copy);
			protocol.setAllowedMembers(copy);
		}, () -> this.nextRun.setAllowed(copy));
	}

	@Override
	public void setAllowedNetworks(Collection<CidrBlock> networks) {
		Set<CidrBlock> copy = Set.copyOf(networks);
		tell((protocol) -> {
			run().setAllowedNetworks(copy);
			this.allowedNetworks = copy;
		}, () -> this.allowedNetworks = copy);
	}

	@Override
	public void setEncryption(Encryption changed) {
		updateEncryption((before) -> changed);
	}

	@Override
	public void updateEncryption(UnaryOperator<Encryption> change) {
		boolean isDone = false;
		while (!isDone) {
			Encryption before = this.encryption;
			Encryption changed = change.apply(before);
			// Derive the keys here, because that takes too long for the protocol thread
			NodeEncryption.format(changed);
			isDone = locked(() -> this.encryption.equals(before) && useEncryption(changed));
		}
	}

	private boolean useEncryption(Encryption changed) {
		tell((protocol) -> run().setEncryption(changed),
				() -> checkFits(this.nextRun.payload(), changed, this.options));
		this.encryption = changed;
		return true;
	}

	@Override
	public void updateOptions(UnaryOperator<MembershipOptions.Builder> change) {
		locked(() -> {
			MembershipOptions changed = change.apply(this.options.toBuilder()).build();
			tell((protocol) -> protocol.setOptions(changed), () -> checkRoom(changed));
			this.options = changed;
			return true;
		});
	}

	/**
	 * Checks that the payload of a stopped node will fit into a packet once the node
	 * starts.
	 */
	private void checkFits(Payload kept, Encryption used, MembershipOptions usedOptions) {
		Room.checkPayload(kept, this.view.self().uri(), NodeEncryption.format(used), usedOptions);
	}

	private void checkRoom(MembershipOptions changed) {
		try {
			checkFits(this.nextRun.payload(), this.encryption, changed);
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidOptionException("maxPacketSize", changed.maxPacketSize(),
					"use a larger value: " + ex.getMessage());
		}
	}

	@Override
	public Subscription subscribe(MembershipListener listener) {
		return either((protocol) -> this.listeners.subscribe(listener, members()),
				() -> this.listeners.subscribe(listener, members()));
	}

	@Override
	public void publish(String name, @Nullable Object value) {
		Payload content = DatagramCodec.publication(name, value);
		try {
			tell((protocol) -> Publications.of(protocol).publish(content), () -> {
				throw notRunning();
			});
		}
		catch (RejectedExecutionException ex) {
			throw notRunning();
		}
	}

	@Override
	public void checkPublishable(String name, @Nullable Object value) {
		Publications.checkFits(DatagramCodec.publication(name, value), this.view.self().uri(),
				NodeEncryption.format(this.encryption), this.options);
	}

	private static EventRejectedException notRunning() {
		return new EventRejectedException("This node is not running");
	}

	@Override
	public void addPublishedEventListener(PublishedEventListener listener) {
		this.listeners.published().add(listener);
	}

	@Override
	public void removePublishedEventListener(PublishedEventListener listener) {
		this.listeners.published().remove(listener);
	}

	/**
	 * Calls the first function on the protocol thread if the node is running, and the
	 * second one otherwise.
	 */
	private <T> T either(Function<SwimProtocol, T> running, Supplier<T> stopped) {
		return locked(() -> {
			NodeRun current = this.node;
			return (current != null) ? current.call(running) : stopped.get();
		});
	}

	private void tell(Consumer<SwimProtocol> running, Runnable stopped) {
		either((protocol) -> {
			running.accept(protocol);
			return true;
		}, () -> {
			stopped.run();
			return true;
		});
	}

	/** Returns the running node. For use by tasks on the protocol thread. */
	private NodeRun run() {
		return Objects.requireNonNull(this.node);
	}

	private <T> T locked(Supplier<T> action) {
		this.lock.lock();
		try {
			return action.get();
		}
		finally {
			this.lock.unlock();
		}
	}

}
