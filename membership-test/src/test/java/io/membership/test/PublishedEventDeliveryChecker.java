package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.membership.EventRejectedException;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.PublishedEvent;
import org.jspecify.annotations.Nullable;

/**
 * Checks the delivery guarantees for the application events that members publish to each
 * other (docs/events.md). Every alive, reachable member must receive an event unchanged
 * within about a second. A member must never receive a duplicate, an event that it
 * published itself, or an event that was published before it started.
 */
final class PublishedEventDeliveryChecker implements GuaranteeChecker {

	/**
	 * The time allowed for delivering an event. If the protocol period is longer than
	 * this, one protocol period is allowed instead.
	 */
	private static final Duration DELIVERY_TIMEOUT = Duration.ofMillis(1500);

	/**
	 * How long a member keeps a received event, so that members that missed the event can
	 * still fetch it.
	 */
	private static final Duration RETENTION = Duration.ofSeconds(31);

	/**
	 * The number of events that a member may publish at once without exceeding its rate
	 * limit.
	 */
	private static final int MAX_BURST = 100;

	private static final Duration REFILL_TIME = Duration.ofSeconds(3);

	private static final int MAX_EVENT_SIZE = 1100;

	/**
	 * The maximum number of deliveries (events times members) in one burst, which keeps
	 * the simulation fast.
	 */
	private static final int MAX_DELIVERIES = 1000;

	/**
	 * The tolerance for the rule that a member must not receive events that were
	 * published before it started. A receiver cannot measure how long a packet was in
	 * transit. It therefore underestimates the event's age, and may accept an event that
	 * is slightly too old.
	 */
	private static final Duration TRANSIT_TOLERANCE = Duration.ofMillis(10);

	/**
	 * Replaces {@link #TRANSIT_TOLERANCE} while the network is slow. An event may travel
	 * over several hops, and their transit times add up.
	 */
	private static final Duration SLOW_TRANSIT_TOLERANCE = Duration.ofSeconds(10);

	private final FaultScenarioCluster cluster;

	private final List<SentEvent> sent = new ArrayList<>();

	/**
	 * The total time for which hosts were paused after an event was published, by event
	 * name. A host's clocks stand still during a pause. For example, an event that waits
	 * on a host during a pause of 10 s looks 10 s younger than it is. The check of an
	 * event's age allows for this error.
	 */
	private final Map<String, Duration> hiddenAge = new HashMap<>();

	private Duration idleFrom = Duration.ZERO;

	private Duration slowUntil = Duration.ZERO;

	/**
	 * The description of the first violation. A listener detects the violation but cannot
	 * throw it, because the node would catch the exception. {@link #checkInvariants}
	 * throws it later.
	 */
	private @Nullable String violation;

	PublishedEventDeliveryChecker(FaultScenarioCluster cluster) {
		this.cluster = cluster;
	}

	@Override
	public void attach(FaultScenarioNode node) {
		node.membership().addPublishedEventListener((event) -> {
			SentEvent original = this.sent.get(Integer.parseInt(event.name()));
			String problem = findProblem(node, event, original);
			if (problem != null && this.violation == null) {
				this.violation = "Events: %s: %s, started at %s, received it at %s; %s published it at %s"
					.formatted(problem, node, node.startedAt(), this.cluster.now(), original.uri(), original.at());
			}
			this.idleFrom = this.cluster.now().plus(RETENTION);
		});
	}

	private @Nullable String findProblem(FaultScenarioNode node, PublishedEvent event, SentEvent original) {
		if (node.startedAt().equals(original.receivedBy().put(node, node.startedAt()))) {
			return "duplicate event";
		}
		if (node == original.origin() && node.startedAt().compareTo(original.at()) < 0) {
			return "event returned to its publisher";
		}
		Duration tolerance = (original.at().compareTo(this.slowUntil) < 0) ? SLOW_TRANSIT_TOLERANCE : TRANSIT_TOLERANCE;
		// No member can measure how long the event waited in the queue of a slow
		// processor or uplink, so the event may look that much younger
		Duration limitedUntil = this.cluster.overload().limitedUntil();
		Duration queuedUntil = (limitedUntil.compareTo(original.at()) > 0) ? limitedUntil : original.at();
		if (queuedUntil.plus(tolerance)
			.plus(this.hiddenAge.getOrDefault(event.name(), Duration.ZERO))
			.compareTo(node.startedAt()) < 0) {
			return "event is older than the receiver";
		}
		return (original.uri().equals(event.origin()) && original.value().equals(event.value())) ? null
				: "event was altered";
	}

	@Override
	public void exercise(SplittableRandom random) {
		checkInvariants();
		for (int left = random.nextInt(4); left > 0; left--) {
			FaultScenarioNode origin = this.cluster.randomNode(random);
			if (usesGossip(origin)) {
				publish(origin, random.nextInt(MAX_EVENT_SIZE));
			}
		}
	}

	/**
	 * Checks that a paused host does not pass on expired events when it resumes. This
	 * method restarts one node, and pauses the host of another node for longer than
	 * {@link #RETENTION}. The restarted node must not receive the paused node's old
	 * events.
	 * <p>
	 * The check is skipped if the scenario makes wall clocks wrong, because the paused
	 * node can notice the pause only from its wall clock.
	 */
	private void stopHostBeyondRetention(SplittableRandom random) {
		List<FaultScenarioNode> two = FaultScenarioCluster.sample(this.cluster.running(), 2, random);
		if (two.size() < 2 || !this.cluster.isStandardSetup() || this.cluster.hasFault(InjectedFault.Kind.CLOCK)
				|| this.cluster.hasFault(InjectedFault.Kind.STOP)) {
			return;
		}
		this.cluster.log("events: " + two.get(0) + " is stopped while " + two.get(1) + " restarts");
		this.cluster.crash(two.get(1));
		this.cluster.startAgain(two.get(1), two.get(1).address());
		new OutageInjector(this.cluster).stop(two.subList(0, 1), RETENTION.multipliedBy(3));
		this.cluster.run(RETENTION);
		two.get(0).host().setClock(Duration.ZERO);
		this.cluster.recovery().awaitRecovery();
	}

	private static boolean usesGossip(FaultScenarioNode node) {
		return node.options().uses(MembershipExtension.GOSSIP);
	}

	private SentEvent publish(FaultScenarioNode origin, int size) {
		SentEvent event = new SentEvent(origin, origin.uri(), this.sent.size() + "x".repeat(size), this.cluster.now(),
				new HashMap<>());
		this.sent.add(event);
		this.idleFrom = this.cluster.now().plus(RETENTION);
		try {
			origin.membership().publish(String.valueOf(this.sent.size() - 1), event.value());
			return event;
		}
		catch (EventRejectedException ex) {
			throw this.cluster
				.failure("Events: " + origin + " rejected an event within the rate limit: " + ex.getMessage());
		}
	}

	@Override
	public void checkInvariants() {
		if (!this.cluster.network().faults().everywhere().latency().equals(Link.LAN.latency())) {
			this.slowUntil = this.cluster.now().plus(SLOW_TRANSIT_TOLERANCE);
		}
		if (this.violation != null) {
			throw this.cluster.failure(this.violation);
		}
	}

	@Override
	public void onHostsStopped(Duration length) {
		IntStream.range(0, this.sent.size())
			.forEach((name) -> this.hiddenAge.merge(String.valueOf(name), length, Duration::plus));
	}

	@Override
	public void awaitIdle() {
		if (this.idleFrom.compareTo(this.cluster.now()) > 0) {
			this.cluster.run(this.idleFrom.minus(this.cluster.now()));
		}
	}

	@Override
	public void checkAfterRecovery(SplittableRandom random) {
		Duration period = this.cluster.slowestOptions().protocolPeriod();
		Duration timeout = (period.compareTo(DELIVERY_TIMEOUT) > 0) ? period : DELIVERY_TIMEOUT;
		int burstSize = Math.min(MAX_BURST, MAX_DELIVERIES / this.cluster.running().size());
		assertDelivered("a single event", 1, timeout, random);
		switch (random.nextInt(4)) {
			case 0 -> {
				this.cluster.run(REFILL_TIME);
				assertDelivered("a burst", burstSize, timeout, random);
			}
			case 1 -> {
				this.cluster.run(REFILL_TIME);
				if (this.cluster.isStandardSetup()) {
					this.cluster.network().links(Link.LAN.withLoss(random.nextInt(21) / 100.0));
					assertDelivered("a burst under packet loss", burstSize, RETENTION, random);
					this.cluster.network().links(Link.LAN);
					this.cluster.recovery().awaitRecovery();
				}
			}
			case 2 -> stopHostBeyondRetention(random);
			default -> {
				FaultScenarioNode node = this.cluster.randomNode(random);
				this.cluster.crash(node);
				this.cluster.startAgain(node, node.address());
				this.cluster.recovery().awaitAgreement();
				assertDelivered("an event right after a restart", 1, timeout, random);
			}
		}
		this.cluster.recovery().awaitStable(REFILL_TIME);
	}

	/**
	 * Publishes events from a random member, and checks that the other members receive
	 * them in time. Member lists may be incomplete, so not every member is expected to
	 * receive the events. A member is checked only if its allowlist accepts the
	 * publisher. The member and the publisher must also see each other as alive.
	 */
	private void assertDelivered(String description, int count, Duration within, SplittableRandom random) {
		FaultScenarioNode origin = this.cluster.randomNode(random);
		if (!usesGossip(origin) || !isWidelyKnown(origin)) {
			return;
		}
		this.cluster.log("events: " + description + " from " + origin);
		List<FaultScenarioNode> recipients = this.cluster.running()
			.stream()
			.filter((node) -> node != origin && usesGossip(node) && this.cluster.allows(node, origin)
					&& node.sees(origin, MemberStatus.ALIVE) && origin.sees(node, MemberStatus.ALIVE))
			.filter(this::isWidelyKnown)
			.toList();
		List<SentEvent> events = IntStream.range(0, count)
			.mapToObj((number) -> publish(origin, MAX_EVENT_SIZE))
			.toList();
		this.cluster.run(within);
		checkInvariants();
		for (FaultScenarioNode node : recipients) {
			long missed = events.stream().filter((event) -> !event.receivedBy().containsKey(node)).count();
			if (missed > 0) {
				throw this.cluster.failure("Events: %s was not delivered: %s is missing %d of %d events after %s"
					.formatted(description, node, missed, count, within));
			}
		}
	}

	/**
	 * Returns whether gossip can be expected to reach the node. This is true if the whole
	 * cluster fits into a member list, or if at least three quarters of the members see
	 * the node as alive. Otherwise, gossip may miss the node, because too few members
	 * know it.
	 */
	private boolean isWidelyKnown(FaultScenarioNode node) {
		List<FaultScenarioNode> all = this.cluster.running();
		return node.options().maxMembers() >= all.size()
				|| 4 * all.stream().filter((other) -> other.sees(node, MemberStatus.ALIVE)).count() >= 3L * all.size();
	}

	/**
	 * A published event. Its index in the list of sent events serves as its name.
	 *
	 * @param origin the publisher
	 * @param uri the publisher's URI at the time of publication
	 * @param value the published value
	 * @param at the time of publication
	 * @param receivedBy the nodes that have received the event, each with its start time
	 */
	private record SentEvent(FaultScenarioNode origin, MemberUri uri, String value, Duration at,
			Map<FaultScenarioNode, Duration> receivedBy) {
	}

}
