package io.membership.test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.PublishedEvent;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import io.membership.node.MemberLog;
import io.membership.publication.Publications;
import io.membership.swim.Cancellable;
import io.membership.swim.Environment;
import io.membership.swim.SendResult;
import io.membership.swim.Sighting;
import io.membership.swim.SwimProtocol;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Decoded;
import io.membership.wire.SealingContext;
import io.membership.wire.Senders;

/**
 * One process of a member in a {@link SimulatedMesh}, from start to stop. It runs the
 * real protocol and wire encoding, and provides them with virtual time and a simulated
 * network.
 */
final class SimulatedMember implements Environment {

	private final World world;

	private final int number;

	private final MemberUri uri;

	private final MemberClock clock;

	private final RandomGenerator random;

	private final Worker worker;

	private final SwimProtocol protocol;

	private final MemberLog log = new MemberLog(this::nanoTime);

	private final View view;

	private final SealingContext sealing;

	private Encryption encryption = Encryption.NONE;

	private DatagramCodec codec;

	private boolean begun;

	private boolean ended;

	SimulatedMember(World world, int number, MembershipOptions options, String clusterName, RandomGenerator random,
			int bufferSize) {
		this.world = world;
		this.number = number;
		this.uri = world.census().uri(number);
		this.clock = world.clock(number);
		this.random = random;
		this.codec = world.plain();
		this.sealing = new SealingContext(clusterName, List.of(), () -> this.uri, random, new Senders(),
				this::nowMicros, this::nanoTime);
		this.view = new View(world.size());
		this.worker = new Worker(world.time(), bufferSize, this::read, this::guarded);
		this.protocol = new SwimProtocol(this, options, this.uri, Publications::new);
	}

	int number() {
		return this.number;
	}

	MemberUri uri() {
		return this.uri;
	}

	SwimProtocol protocol() {
		return this.protocol;
	}

	Worker worker() {
		return this.worker;
	}

	View view() {
		return this.view;
	}

	/** Starts immediately and contacts the seeds until they are alive. */
	void begin(Map<String, Object> payload, List<MemberUri> seeds) {
		appear(1, encode(payload), List.of());
		guarded(() -> {
			this.protocol.begin();
			this.protocol.join(seeds, 0);
		});
	}

	/** Starts with a complete member list, and begins to probe after the delay. */
	void begin(Rumor self, List<Rumor> all, Duration delay) {
		Payload announced = Objects.requireNonNull(self.payload());
		appear(self.incarnation(), announced, all.stream().filter((rumor) -> !rumor.equals(self)).toList());
		schedule(delay, this.protocol::begin);
	}

	private void appear(long lowestIncarnation, Payload payload, List<Rumor> known) {
		guarded(() -> {
			this.protocol.remember(known);
			this.begun = true;
			this.protocol.appear(lowestIncarnation, payload);
		});
	}

	/**
	 * Returns the state in which the other members know this member when all start as a
	 * formed cluster.
	 */
	Rumor announcement(Map<String, Object> payload) {
		long incarnation = this.protocol.options().uses(MembershipExtension.IDENTITY)
				? TimeUnit.MICROSECONDS.toSeconds(nowMicros()) : 1;
		return new Rumor(this.uri, MemberStatus.ALIVE, incarnation, encode(payload), 0, this.protocol.supplement());
	}

	private Payload encode(Map<String, Object> payload) {
		return this.codec.emptyPayload().with(payload);
	}

	/**
	 * Sets a payload entry. Does nothing before startup, which sets the initial payload.
	 */
	void setPayload(String key, Object value) {
		if (this.begun) {
			guarded(() -> this.protocol.setPayload(Map.of(key, value)));
		}
	}

	/**
	 * Publishes an event. A rejection propagates to the caller and does not count as a
	 * failure of the member.
	 */
	void publish(String name, @Nullable Object value) {
		Publications.of(this.protocol).publish(DatagramCodec.publication(name, value));
	}

	/**
	 * Runs a task as the protocol thread and then checks the invariants. The call takes
	 * no virtual time, even if the member is slow.
	 */
	void guarded(Runnable task) {
		this.log.sumUp();
		if (this.ended) {
			return;
		}
		try {
			task.run();
		}
		catch (RuntimeException ex) {
			throw this.world.failure("Member " + this.number + " failed: " + ex, ex);
		}
		this.world.invariants().afterEvent(this);
	}

	/** Stops the member without notifying other members. */
	void end() {
		this.ended = true;
		this.log.close();
		this.protocol.stop();
	}

	/**
	 * Changes the encryption. Members without encryption share one codec to save memory.
	 */
	void seal(Encryption changed) {
		this.encryption = changed;
		this.codec = changed.equals(Encryption.NONE) ? this.world.plain() : DatagramCodec.of(changed, this.sealing);
		if (this.begun) {
			guarded(this.protocol::encryptionChanged);
		}
	}

	private void read(Datagram datagram) {
		MembershipObserver observer = observer();
		byte[] bytes = datagram.bytes();
		Decoded decoded = this.protocol.inbox().isOversized(bytes.length) ? new Decoded.Dropped(DropReason.OVERSIZED)
				: this.codec.decode(bytes, bytes.length);
		if (decoded instanceof Decoded.Understood understood) {
			this.protocol.inbox().credit(understood.message().sender(), datagram.bytes().length);
			for (int i = 0; i < understood.skipped(); i++) {
				observer.dropped(DropReason.BAD_EVENT);
			}
			this.protocol.inbox().receive(understood.message());
		}
		else if (decoded instanceof Decoded.Dropped dropped) {
			observer.dropped(dropped.reason());
			if (dropped.isUnreadable()) {
				this.protocol.receiveUnreadable(this.world.census().uri(datagram.from()));
			}
		}
	}

	// The protocol's environment

	@Override
	public long nowMicros() {
		return this.clock.micros();
	}

	@Override
	public long nanoTime() {
		return this.clock.nanoTime();
	}

	@Override
	public long cluster() {
		return this.sealing.cluster();
	}

	@Override
	public List<Integer> keys() {
		return this.encryption.fingerprints();
	}

	@Override
	public void foreign(@Nullable MemberUri peer, long cluster) {
		observer().dropped(DropReason.OTHER_CLUSTER);
	}

	@Override
	public RandomGenerator random() {
		return this.random;
	}

	@Override
	public SendResult send(MemberUri to, Message message) {
		byte[] bytes = this.codec.encode(message, this.protocol.recipient(to, message));
		if (bytes.length > this.protocol.options().maxPacketSize()) {
			observer().dropped(DropReason.TOO_LARGE);
			this.world.invariants().tooLarge(this, bytes.length);
			return SendResult.TOO_LARGE;
		}
		SendResult result = this.world.post().send(this.number, to, message.type(), bytes);
		if (result == SendResult.SENT) {
			this.world.counters().carried(message.rumors().size());
		}
		return result;
	}

	@Override
	public void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		byte[] bytes = this.codec.encode(message, this.protocol.recipient(to, message));
		if (bytes.length <= this.protocol.options().maxPacketSize()) {
			this.world.post().probeRefusal(this.number, to, message.type(), bytes, once(onRefused));
		}
	}

	/**
	 * Wraps a callback so that it runs only once, and never after this member has
	 * stopped. A real probe socket is closed in both cases.
	 */
	private Runnable once(Runnable onRefused) {
		AtomicBoolean refused = new AtomicBoolean();
		return () -> {
			if (!this.ended && refused.compareAndSet(false, true)) {
				this.worker.receiveRefusal(onRefused);
			}
		};
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable task) {
		return this.worker.schedule(this.clock.dueAfter(delay), task);
	}

	@Override
	public WireFormat format() {
		return this.codec;
	}

	@Override
	public List<MemberUri> broadcastAddresses(int port) {
		return List.of();
	}

	@Override
	public Rumor intern(Rumor known) {
		return this.world.census().intern(known);
	}

	@Override
	public void show(Sighting sighting) {
		Rumor after = sighting.known();
		int subject = this.world.census().number(after.uri());
		Rumor before = this.view.put(subject, after);
		// Do not record the initial member list as changes: a large cluster would have
		// 10^8 of them
		if (!this.begun || after.equals(before)) {
			return;
		}
		if (before == null || before.status() != after.status()) {
			this.world.changed(this.number, subject, after.status());
		}
		else {
			this.world.changed();
		}
		this.world.invariants().afterChange(this, subject, before, after);
	}

	@Override
	public void hide(MemberUri hidden) {
		int subject = this.world.census().number(hidden);
		this.view.remove(subject);
		this.world.changed(this.number, subject, null);
	}

	@Override
	public void changed(Supplier<MembershipEvent> event) {
		if (this.begun) {
			this.log.write(event);
		}
		this.world.publish(this.number, event);
	}

	@Override
	public void deliver(PublishedEvent event) {
		this.world.hearers().forEach((hearer) -> hearer.onPublished(this.number, event));
	}

	@Override
	public MembershipObserver observer() {
		return this.world.counters();
	}

	@Override
	public String toString() {
		return this.number + " (" + this.uri + ")";
	}

}
