package io.membership.swim.gossip;

import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.swim.gossip.RumorDisseminator.OutgoingPacket;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;

/**
 * Makes Tarantool nodes stop probing the Java members that this node has reaped. A
 * Tarantool node never removes a member, and probes all but those that have left. Dead
 * Java members would delay its failure detection for ever, so they are reported as left.
 */
public final class DeadJavaMemberReporter {

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final RumorDisseminator disseminator;

	public DeadJavaMemberReporter(MemberTable table, CapabilityNegotiator capabilities,
			RumorDisseminator disseminator) {
		this.table = table;
		this.capabilities = capabilities;
		this.disseminator = disseminator;
	}

	/** Tells one Tarantool node, which gossips it, that a reaped member has left. */
	public void onReaped(Rumor lastState) {
		if (isReapedJavaMember(lastState)) {
			this.table.sample()
				.take(1, (member) -> this.capabilities.isAliveTarantoolNode(member.uri()))
				.forEach((node) -> reportAsLeft(node.uri(), lastState));
		}
	}

	/** Corrects a Tarantool node that still lists a reaped member as dead. */
	public void onReport(MemberUri tarantoolNode, Rumor reported) {
		if (isReapedJavaMember(reported)) {
			reportAsLeft(tarantoolNode, reported);
		}
	}

	/**
	 * Tells a new Java member which of the dead members were Java members, because it may
	 * outlive this node. It hears of them from Tarantool nodes, which relay no boot ids.
	 */
	public void onJavaMemberStarted(MemberUri member) {
		if (this.table.departed().size() > 0
				&& this.table.all().anyMatch((other) -> this.capabilities.isAliveTarantoolNode(other.uri()))) {
			send(member, this.table.all().filter(this::isDeadJavaMember).map(Rumor::withoutPayload).toList());
		}
	}

	private boolean isReapedJavaMember(Rumor state) {
		return isDeadJavaMember(state) && this.table.isUnknown(state.uri());
	}

	private boolean isDeadJavaMember(Rumor state) {
		return state.isGone() && state.status() != MemberStatus.LEFT && this.capabilities.hasExtensions(state.uri());
	}

	private void reportAsLeft(MemberUri tarantoolNode, Rumor dead) {
		int timeToLive = RumorDisseminator.initialTimeToLive(this.table.size());
		send(tarantoolNode, List.of(dead.as(MemberStatus.LEFT).withTimeToLive(timeToLive)));
	}

	private void send(MemberUri to, List<Rumor> rumors) {
		OutgoingPacket packet = this.disseminator.newPacket(to);
		for (Rumor rumor : rumors) {
			if (!packet.builder().add(rumor)) {
				this.disseminator.send(packet);
				packet = this.disseminator.newPacket(to);
				packet.builder().add(rumor);
			}
		}
		if (!packet.builder().isEmpty()) {
			this.disseminator.send(packet);
		}
	}

}
