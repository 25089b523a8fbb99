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
 * Checks the guarantees of published events (docs/events.md). Every alive, reachable
 * member receives an event unchanged within about a second. No member receives an event
 * twice, its own event, or an event that was published before the member started.
 */
final class EventPromise implements Promise {

	/**
	 * The time allowed for delivery. If the protocol period is longer, it applies
	 * instead.
	 */
	private static final Duration SOON = Duration.ofMillis(1500);

	/** How long members keep a received event and offer it to other members. */
	private static final Duration KEPT = Duration.ofSeconds(31);

	/** The number of events that the rate limit allows at once after an idle time. */
	private static final int BURST = 100;

	private static final Duration PAUSE = Duration.ofSeconds(3);

	private static final int LARGE = 1100;

	/**
	 * Limits the burst size multiplied by the cluster size, to keep the simulation fast.
	 */
	private static final int MOST_DELIVERIES = 1000;

	/**
	 * The tolerance for an event's age. A receiver cannot measure the transit time of a
	 * packet.
	 */
	private static final Duration WAY = Duration.ofMillis(10);

	/** The tolerance for an event's age after several hops on a slow network. */
	private static final Duration SLOW_WAYS = Duration.ofSeconds(10);

	private final NodeMesh mesh;

	private final List<Said> said = new ArrayList<>();

	/**
	 * For each event name, the age that members cannot observe because their clocks were
	 * stopped.
	 */
	private final Map<String, Duration> unseen = new HashMap<>();

	private Duration silentFrom = Duration.ZERO;

	private Duration slowUntil = Duration.ZERO;

	/**
	 * The first violation. A listener cannot throw it, because the node would catch it.
	 */
	private @Nullable String wrong;

	EventPromise(NodeMesh mesh) {
		this.mesh = mesh;
	}

	@Override
	public void watch(Node node) {
		node.membership().addPublishedEventListener((event) -> {
			Said original = this.said.get(Integer.parseInt(event.name()));
			String fault = fault(node, event, original);
			if (fault != null && this.wrong == null) {
				this.wrong = "Events: %s: %s, started at %s, received it at %s; %s published it at %s".formatted(fault,
						node, node.started(), this.mesh.now(), original.uri(), original.at());
			}
			this.silentFrom = this.mesh.now().plus(KEPT);
		});
	}

	private @Nullable String fault(Node node, PublishedEvent event, Said original) {
		if (node.started().equals(original.heardBy().put(node, node.started()))) {
			return "duplicate event";
		}
		if (node == original.origin() && node.started().compareTo(original.at()) < 0) {
			return "event returned to its publisher";
		}
		Duration way = (original.at().compareTo(this.slowUntil) < 0) ? SLOW_WAYS : WAY;
		if (original.at()
			.plus(way)
			.plus(this.unseen.getOrDefault(event.name(), Duration.ZERO))
			.compareTo(node.started()) < 0) {
			return "event is older than the receiver";
		}
		return (original.uri().equals(event.origin()) && original.value().equals(event.value())) ? null
				: "event was altered";
	}

	@Override
	public void use(SplittableRandom random) {
		glance();
		for (int left = random.nextInt(4); left > 0; left--) {
			Node origin = this.mesh.any(random);
			if (takesPart(origin)) {
				publish(origin, random.nextInt(LARGE));
			}
		}
	}

	/**
	 * Stops a host for longer than the retention time while another node restarts.
	 * Members can detect such a stop only from the wall clock, so scenarios that also
	 * change clocks skip this check.
	 */
	private void stopForLong(SplittableRandom random) {
		List<Node> two = NodeMesh.draw(this.mesh.living(), 2, random);
		if (two.size() < 2 || !this.mesh.isOrdinary() || this.mesh.hasTrouble(Trouble.Kind.CLOCK)
				|| this.mesh.hasTrouble(Trouble.Kind.STOP)) {
			return;
		}
		this.mesh.log("events: " + two.get(0) + " is stopped while " + two.get(1) + " restarts");
		this.mesh.crash(two.get(1));
		this.mesh.comeBack(two.get(1), two.get(1).address());
		new Outages(this.mesh).stop(two.subList(0, 1), KEPT.multipliedBy(3));
		this.mesh.run(KEPT);
		two.get(0).host().setClock(Duration.ZERO);
		this.mesh.recovery().awaitAllRight();
	}

	private static boolean takesPart(Node node) {
		return node.options().uses(MembershipExtension.GOSSIP);
	}

	private Said publish(Node origin, int size) {
		Said event = new Said(origin, origin.uri(), this.said.size() + "x".repeat(size), this.mesh.now(),
				new HashMap<>());
		this.said.add(event);
		this.silentFrom = this.mesh.now().plus(KEPT);
		try {
			origin.membership().publish(String.valueOf(this.said.size() - 1), event.value());
			return event;
		}
		catch (EventRejectedException ex) {
			throw this.mesh
				.failure("Events: " + origin + " rejected an event within the rate limit: " + ex.getMessage());
		}
	}

	@Override
	public void glance() {
		if (!this.mesh.network().faults().everywhere().latency().equals(Link.LAN.latency())) {
			this.slowUntil = this.mesh.now().plus(SLOW_WAYS);
		}
		if (this.wrong != null) {
			throw this.mesh.failure(this.wrong);
		}
	}

	@Override
	public void stopped(Duration length) {
		IntStream.range(0, this.said.size())
			.forEach((name) -> this.unseen.merge(String.valueOf(name), length, Duration::plus));
	}

	@Override
	public void awaitSilence() {
		if (this.silentFrom.compareTo(this.mesh.now()) > 0) {
			this.mesh.run(this.silentFrom.minus(this.mesh.now()));
		}
	}

	@Override
	public void examine(SplittableRandom random) {
		Duration period = this.mesh.slowest().protocolPeriod();
		Duration soon = (period.compareTo(SOON) > 0) ? period : SOON;
		int many = Math.min(BURST, MOST_DELIVERIES / this.mesh.living().size());
		allHear("a single event", 1, soon, random);
		switch (random.nextInt(4)) {
			case 0 -> {
				this.mesh.run(PAUSE);
				allHear("a burst", many, soon, random);
			}
			case 1 -> {
				this.mesh.run(PAUSE);
				if (this.mesh.isOrdinary()) {
					this.mesh.network().links(Link.LAN.withLoss(random.nextInt(21) / 100.0));
					allHear("a burst under packet loss", many, KEPT, random);
					this.mesh.network().links(Link.LAN);
					this.mesh.recovery().awaitAllRight();
				}
			}
			case 2 -> stopForLong(random);
			default -> {
				Node node = this.mesh.any(random);
				this.mesh.crash(node);
				this.mesh.comeBack(node, node.address());
				this.mesh.recovery().awaitAgreement();
				allHear("an event right after a restart", 1, soon, random);
			}
		}
		this.mesh.recovery().awaitCalm(PAUSE);
	}

	/**
	 * Publishes events and checks that all recipients receive them in time. If member
	 * lists are incomplete, the recipients are the members that allow the publisher, know
	 * it and are known to it.
	 */
	private void allHear(String what, int count, Duration within, SplittableRandom random) {
		Node origin = this.mesh.any(random);
		if (!takesPart(origin) || !isWellKnown(origin)) {
			return;
		}
		this.mesh.log("events: " + what + " from " + origin);
		List<Node> audience = this.mesh.living()
			.stream()
			.filter((node) -> node != origin && takesPart(node) && this.mesh.allows(node, origin)
					&& node.sees(origin, MemberStatus.ALIVE) && origin.sees(node, MemberStatus.ALIVE))
			.filter(this::isWellKnown)
			.toList();
		List<Said> events = IntStream.range(0, count).mapToObj((number) -> publish(origin, LARGE)).toList();
		this.mesh.run(within);
		glance();
		for (Node node : audience) {
			long missed = events.stream().filter((event) -> !event.heardBy().containsKey(node)).count();
			if (missed > 0) {
				throw this.mesh.failure("Events: %s was not delivered: %s is missing %d of %d events after %s"
					.formatted(what, node, missed, count, within));
			}
		}
	}

	/**
	 * Returns whether most member lists contain the node. Gossip can miss a member that
	 * many full lists have rejected.
	 */
	private boolean isWellKnown(Node node) {
		List<Node> all = this.mesh.living();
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
	 * @param heardBy the nodes that have received the event, each with its start time
	 */
	private record Said(Node origin, MemberUri uri, String value, Duration at, Map<Node, Duration> heardBy) {
	}

}
