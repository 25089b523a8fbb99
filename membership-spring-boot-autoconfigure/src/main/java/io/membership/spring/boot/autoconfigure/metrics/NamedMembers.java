package io.membership.spring.boot.autoconfigure.metrics;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.MembershipState;
import io.membership.spring.boot.autoconfigure.internal.actuator.StatusCounts;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;

/**
 * Gauges that name members: this node, and others while they are in trouble. If each node
 * named all others, a mesh of 1,000 would have a million series. Thread-safe.
 */
final class NamedMembers implements MembershipListener {

	/** So many members are named by one gauge at most: who was first in trouble. */
	static final int MOST = 50;

	private final Membership membership;

	private final String mesh;

	private final Clock clock;

	private final MultiGauge info;

	private final MultiGauge alive;

	private final MultiGauge unanswered;

	private final MultiGauge down;

	private final MultiGauge returns;

	private final Map<MemberUri, Outage> outages = new LinkedHashMap<>();

	private final Returns returned;

	private final Runnable whenLeft;

	private NamedMembers(MeterRegistry registry, Membership membership, String mesh, Runnable whenLeft) {
		this.membership = membership;
		this.mesh = mesh;
		this.whenLeft = whenLeft;
		this.clock = registry.config().clock();
		this.returned = new Returns(this.clock);
		this.info = MultiGauge.builder("membership.node.info")
			.description("Which member of which mesh this node is")
			.register(registry);
		this.alive = MultiGauge.builder("membership.node.alive")
			.description("Members that are alive as this node sees it, itself included")
			.register(registry);
		this.unanswered = MultiGauge.builder("membership.node.unanswered")
			.description("For how long nobody has answered this node, although others should")
			.baseUnit("seconds")
			.register(registry);
		this.down = MultiGauge.builder("membership.member.down")
			.description("For how long this node has known that a member is gone without a goodbye")
			.baseUnit("seconds")
			.register(registry);
		this.returns = MultiGauge.builder("membership.member.returns")
			.description("How often a member came back in the last half an hour, if not only once")
			.register(registry);
	}

	/**
	 * Registers the gauges, which follow the node's view from now on.
	 * @param whenLeft is called when the node has left
	 */
	static void register(MeterRegistry registry, Membership membership, String mesh, Runnable whenLeft) {
		NamedMembers members = new NamedMembers(registry, membership, mesh, whenLeft);
		membership.subscribe(members);
		// A mock in a test of the application knows nobody, not even itself
		if (!membership.members().isEmpty()) {
			members.takeInAll();
		}
	}

	/** No listener of the application can hold alerts up. */
	@Override
	public boolean isPrompt() {
		return true;
	}

	@Override
	public synchronized void onEvent(MembershipEvent event) {
		if (this.returned.add(event)) {
			nameReturned();
		}
		MemberUri uri = event.member().uri();
		// When this node leaves or comes back there are no events of all the others
		if (uri.equals(this.membership.myself().uri())) {
			takeInAll();
		}
		else if (takeIn(uri, this.membership.member(uri).map(Member::status).orElse(MemberStatus.LEFT))) {
			nameDown();
		}
	}

	private synchronized void takeInAll() {
		Map<MemberUri, Member> members = this.membership.members();
		Member self = members.get(this.membership.myself().uri());
		// All others are still there for a moment after this node has left
		boolean isMember = self != null && self.status() != MemberStatus.LEFT;
		this.outages.keySet().retainAll(isMember ? members.keySet() : Set.of());
		if (isMember) {
			members.forEach((uri, member) -> takeIn(uri, member.status()));
		}
		else {
			this.whenLeft.run();
		}
		nameDown();
		nameThisNode(isMember);
	}

	/** Takes in what a member is now, and returns whether that is news. */
	private boolean takeIn(MemberUri uri, MemberStatus status) {
		if (status != MemberStatus.DEAD && status != MemberStatus.NON_DECRYPTABLE) {
			return this.outages.remove(uri) != null;
		}
		Outage known = this.outages.get(uri);
		long since = (known != null) ? known.since() : this.clock.monotonicTime();
		return !new Outage(status, since).equals(this.outages.put(uri, new Outage(status, since)));
	}

	private void nameThisNode(boolean isMember) {
		MemberUri uri = this.membership.myself().uri();
		Map<MultiGauge, Supplier<Number>> gauges = Map.of(this.info, () -> 1, this.alive,
				() -> StatusCounts.of(this.membership, MemberStatus.ALIVE), this.unanswered, this::unansweredSeconds);
		gauges.forEach((gauge, value) -> gauge.register(isMember ? List.of(row(uri, Tags.empty(), value)) : List.of()));
	}

	private double unansweredSeconds() {
		MembershipState state = this.membership.state();
		return (state.unansweredFor() != null) ? seconds(state.unansweredFor().toNanos()) : 0;
	}

	private void nameDown() {
		List<Row<?>> rows = new ArrayList<>();
		this.outages.entrySet().stream().limit(MOST).forEach((entry) -> {
			long since = entry.getValue().since();
			rows.add(row(entry.getKey(), Tags.of("status", entry.getValue().status().displayName()),
					() -> seconds(this.clock.monotonicTime() - since)));
		});
		this.down.register(rows);
	}

	private void nameReturned() {
		List<Row<?>> rows = new ArrayList<>();
		this.returned.frequent()
			.stream()
			.limit(MOST)
			.forEach((uri) -> rows.add(row(uri, Tags.empty(), () -> this.returned.count(uri))));
		this.returns.register(rows);
	}

	private Row<?> row(MemberUri uri, Tags more, Supplier<Number> value) {
		return Row.of(more.and("mesh", this.mesh, "member", uri.toString()), value);
	}

	private static double seconds(long nanos) {
		return nanos / (double) TimeUnit.SECONDS.toNanos(1);
	}

	/** That a member is gone without a goodbye, and since when this node knows. */
	private record Outage(MemberStatus status, long since) {

	}

}
