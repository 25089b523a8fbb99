package io.membership.spring.boot.autoconfigure.metrics;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.actuator.StatusCounts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Gauges of a node's view and of its queues.
 */
final class MembershipGauges {

	private MembershipGauges() {
	}

	static void register(MeterRegistry registry, Membership membership) {
		for (MemberStatus status : MemberStatus.values()) {
			Gauge.builder("membership.members", membership, (node) -> StatusCounts.of(node, status))
				.description("Members that this node knows, itself included")
				.tag("status", status.displayName())
				.register(registry);
		}
		Gauge.builder("membership.members.indirect", membership, MembershipGauges::countIndirect)
			.description("Living members that answer this node only through others")
			.register(registry);
		Gauge.builder("membership.members.tcp", membership, (node) -> node.reachedByTcp().size())
			.description("Alive members that this node reaches by TCP")
			.register(registry);
		Gauge.builder("membership.rumors.pending", membership, (node) -> node.state().pendingRumors())
			.description("Rumors that wait to be passed on")
			.register(registry);
		Gauge.builder("membership.tombstones", membership, (node) -> node.state().tombstones())
			.description("Members that were forgotten and are still known to be gone")
			.register(registry);
		Gauge.builder("membership.incarnation", membership, (node) -> node.myself().incarnation())
			.description("This node's version of itself")
			.register(registry);
		Gauge.builder("membership.events.backlog", membership, (node) -> node.state().eventBacklog())
			.description("Events that wait for listeners")
			.register(registry);
	}

	private static long countIndirect(Membership membership) {
		return membership.members().values().stream().filter((member) -> member.via() != null).count();
	}

}
