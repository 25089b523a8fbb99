package io.membership.spring.boot.autoconfigure.metrics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipObserver;
import io.membership.spring.boot.autoconfigure.internal.Tally;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;

/**
 * {@link MeterBinder} for this node: what it counts as an observer, and gauges of its
 * view. All meters are registered at once, so that none is missing before its first
 * event.
 */
public class MembershipMetrics implements MeterBinder, MembershipObserver {

	private static final Tally MESSAGES = new Tally("membership.messages",
			"Messages that were sent, or received and understood", "type", "direction");

	private static final Tally BYTES = new Tally("membership.bytes",
			"Length of all datagrams, without IP and UDP headers", "direction");

	private static final Tally DROPPED = new Tally("membership.datagrams.dropped",
			"Datagrams, or events in them, that came to nothing", "reason");

	private static final Tally CHANGES = new Tally("membership.status.changes", "Changes of the status of members",
			"from", "to");

	private static final Tally PUBLICATIONS = new Tally("membership.publications",
			"Events for all members that were published, sent again, or refused", "outcome");

	private final Supplier<Membership> membership;

	private final String mesh;

	/** Each registers one meter. */
	private final List<MeterBinder> binders = new ArrayList<>();

	private final Function<MessageType, IntConsumer> sent = each(MessageType.class,
			(type) -> counter(MESSAGES, tag(type), "sent"));

	private final Function<MessageType, IntConsumer> received = each(MessageType.class,
			(type) -> counter(MESSAGES, tag(type), "received"));

	private final IntConsumer bytesSent = counter(Tally.Meters.counter(BYTES, "sent").baseUnit("bytes"));

	private final IntConsumer bytesReceived = counter(Tally.Meters.counter(BYTES, "received").baseUnit("bytes"));

	private final Function<DropReason, IntConsumer> dropped = each(DropReason.class,
			(reason) -> counter(DROPPED, reason.displayName()));

	private final Function<MemberStatus, IntConsumer> appeared = changesFrom("none");

	private final Function<MemberStatus, Function<MemberStatus, IntConsumer>> changed = each(MemberStatus.class,
			(from) -> changesFrom(from.displayName()));

	private final IntConsumer published = counter(PUBLICATIONS, "published");

	private final IntConsumer repaired = counter(PUBLICATIONS, "repaired");

	private final IntConsumer refused = counter(PUBLICATIONS, "refused");

	private final IntConsumer listenerErrors = counter(
			new Tally("membership.listener.errors", "Listeners that threw an exception"));

	private final IntConsumer protocolErrors = counter(
			new Tally("membership.protocol.errors", "Unexpected errors of the threads of this node"));

	private final IntConsumer seedErrors = counter(new Tally("membership.seed.errors",
			"Names of seeds that did not resolve, and seed providers that threw an exception"));

	private final IntConsumer coalesced = counter(
			new Tally("membership.events.coalesced", "Events that were merged because listeners lag behind"));

	private final Function<ProbeOutcome, Consumer<Duration>> probes = each(ProbeOutcome.class,
			(outcome) -> timer("membership.probe", "Probes, from the first ping to the answer or to giving up",
					"outcome", tag(outcome)));

	private final Consumer<Duration> pauses = timer("membership.pause",
			"Pauses of this process that the protocol noticed and discounted");

	private final Consumer<Duration> heard = timer("membership.publications.heard",
			"Events that other members published, from then until they were heard");

	private final AtomicInteger healthMultiplier = new AtomicInteger(1);

	/**
	 * Creates metrics of a node of a mesh without a name of its own.
	 * @param membership the node, which is not needed before the first registry is bound:
	 * it needs this observer to be created
	 */
	public MembershipMetrics(Supplier<Membership> membership) {
		this(membership, MembershipBuilder.DEFAULT_CLUSTER_NAME);
	}

	/**
	 * Creates metrics.
	 * @param membership the node, which is not needed before the first registry is bound:
	 * it needs this observer to be created
	 * @param mesh the name of its mesh
	 */
	public MembershipMetrics(Supplier<Membership> membership, String mesh) {
		this.membership = membership;
		this.mesh = mesh;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		MembershipGauges.register(registry, this.membership.get());
		// A node that comes back is in good health, and tells only when that changes
		NamedMembers.register(registry, this.membership.get(), this.mesh, () -> this.healthMultiplier.set(1));
		Gauge.builder("membership.health.multiplier", this.healthMultiplier, AtomicInteger::get)
			.description("By how much this node stretches its timeouts because it hears badly")
			.register(registry);
		this.binders.forEach((binder) -> binder.bindTo(registry));
	}

	@Override
	public void sent(MessageType type, int bytes) {
		this.sent.apply(type).accept(1);
		this.bytesSent.accept(bytes);
	}

	@Override
	public void received(MessageType type) {
		this.received.apply(type).accept(1);
	}

	@Override
	public void receivedBytes(int bytes) {
		this.bytesReceived.accept(bytes);
	}

	@Override
	public void dropped(DropReason reason) {
		this.dropped.apply(reason).accept(1);
	}

	@Override
	public void probed(ProbeOutcome outcome, Duration elapsed) {
		this.probes.apply(outcome).accept(elapsed);
	}

	@Override
	public void paused(Duration duration) {
		this.pauses.accept(duration);
	}

	@Override
	public void healthChanged(int multiplier) {
		this.healthMultiplier.set(multiplier);
	}

	@Override
	public void statusChanged(@Nullable MemberStatus from, MemberStatus to) {
		((from != null) ? this.changed.apply(from) : this.appeared).apply(to).accept(1);
	}

	@Override
	public void listenerFailed() {
		this.listenerErrors.accept(1);
	}

	@Override
	public void eventsCoalesced() {
		this.coalesced.accept(1);
	}

	@Override
	public void eventPublished() {
		this.published.accept(1);
	}

	@Override
	public void eventHeard(Duration delay) {
		this.heard.accept(delay);
	}

	@Override
	public void eventsRepaired(int count) {
		this.repaired.accept(count);
	}

	@Override
	public void eventRefused() {
		this.refused.accept(1);
	}

	@Override
	public void protocolFailed() {
		this.protocolErrors.accept(1);
	}

	@Override
	public void seedsFailed() {
		this.seedErrors.accept(1);
	}

	private Function<MemberStatus, IntConsumer> changesFrom(String from) {
		IntConsumer noChange = (amount) -> {
		};
		return each(MemberStatus.class,
				(to) -> to.displayName().equals(from) ? noChange : counter(CHANGES, from, to.displayName()));
	}

	private IntConsumer counter(Tally tally, String... values) {
		return counter(Tally.Meters.counter(tally, values));
	}

	private IntConsumer counter(Counter.Builder counter) {
		List<Counter> all = inEachRegistry(counter::register);
		return (amount) -> all.forEach((one) -> one.increment(amount));
	}

	private Consumer<Duration> timer(String name, String description, String... tags) {
		List<Timer> all = inEachRegistry(Timer.builder(name).description(description).tags(tags)::register);
		return (time) -> all.forEach((one) -> one.record(time));
	}

	/** Meters are kept, because looking one up would cost each datagram time. */
	private <M> List<M> inEachRegistry(Function<MeterRegistry, M> meter) {
		List<M> all = new CopyOnWriteArrayList<>();
		this.binders.add((registry) -> all.add(meter.apply(registry)));
		return all;
	}

	private static <K extends Enum<K>, V> Function<K, V> each(Class<K> type, Function<K, V> create) {
		Map<K, V> all = new EnumMap<>(type);
		EnumSet.allOf(type).forEach((constant) -> all.put(constant, create.apply(constant)));
		return (constant) -> Objects.requireNonNull(all.get(constant));
	}

	private static String tag(Enum<?> constant) {
		return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
	}

}
