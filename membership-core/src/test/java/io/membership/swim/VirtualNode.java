package io.membership.swim;

import java.util.List;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.publication.Publications;
import io.membership.wire.Decoded;

/**
 * A real {@link SwimProtocol} instance in a {@link VirtualMesh}.
 */
final class VirtualNode implements VirtualMesh.Endpoint {

	private final VirtualMesh mesh;

	private final VirtualEnvironment environment;

	private final SwimProtocol protocol;

	private MemberUri uri;

	VirtualNode(VirtualMesh mesh, MemberUri uri, MembershipOptions options, RandomGenerator random) {
		this.mesh = mesh;
		this.uri = uri;
		this.environment = new VirtualEnvironment(mesh.time(), random, new Mail());
		this.protocol = new SwimProtocol(this.environment, options, uri, Publications::new);
	}

	/** Starts the node without any other members. */
	VirtualNode begin() {
		this.protocol.appear(1, this.environment.format().emptyPayload());
		this.protocol.begin();
		return this;
	}

	/** Starts the node and adds the given endpoints as members. */
	VirtualNode begin(VirtualMesh.Endpoint... others) {
		begin();
		for (VirtualMesh.Endpoint other : others) {
			this.protocol.addMember(other.uri());
		}
		return this;
	}

	/** Stops the node and disconnects it from the network. */
	void crash() {
		this.protocol.stop();
		this.mesh.remove(this);
	}

	/**
	 * Crashes the node and returns a replacement that has no state and is not started.
	 */
	VirtualNode restart(int number) {
		crash();
		return this.mesh.node(number, this.protocol.options());
	}

	void moveTo(MemberUri other) {
		MemberUri before = this.uri;
		this.uri = other;
		this.mesh.rename(before, this);
		this.protocol.moveTo(other);
	}

	@Override
	public void receive(byte[] datagram, MemberUri from) {
		Decoded decoded = this.protocol.inbox().isOversized(datagram.length) ? new Decoded.Dropped(DropReason.OVERSIZED)
				: this.environment.codec().decode(datagram, datagram.length);
		if (decoded instanceof Decoded.Understood understood) {
			this.protocol.inbox().credit(understood.message().sender(), datagram.length);
			this.protocol.inbox().receive(understood.message());
		}
		else {
			this.protocol.receiveUnreadable(from);
		}
	}

	@Override
	public MemberUri uri() {
		return this.uri;
	}

	SwimProtocol protocol() {
		return this.protocol;
	}

	Parts parts() {
		return this.protocol.parts();
	}

	VirtualEnvironment environment() {
		return this.environment;
	}

	/** Returns the membership events of this node, oldest first. */
	List<MembershipEvent> events() {
		return this.environment.events();
	}

	@Nullable Member member(MemberUri uri) {
		return this.environment.view().get(uri);
	}

	Member myself() {
		return this.environment.view().get(this.uri);
	}

	/**
	 * Returns the status of an endpoint in this node's member list, or {@code null} if it
	 * is not listed.
	 */
	@Nullable MemberStatus statusOf(VirtualMesh.Endpoint other) {
		Member member = member(other.uri());
		return (member != null) ? member.status() : null;
	}

	boolean sees(VirtualMesh.Endpoint other, MemberStatus status) {
		return statusOf(other) == status;
	}

	/**
	 * Returns whether this node's member list has exactly {@code count} alive members.
	 */
	boolean seesAlive(int count) {
		return this.environment.view()
			.values()
			.stream()
			.filter((member) -> member.status() == MemberStatus.ALIVE)
			.count() == count;
	}

	@Override
	public String toString() {
		return this.uri.toString();
	}

	/** Sends this node's packets over the simulated network. */
	private final class Mail implements VirtualEnvironment.Post {

		@Override
		public SendResult send(MemberUri to, Message message, byte[] datagram) {
			if (datagram.length > VirtualNode.this.protocol.options().maxPacketSize()) {
				VirtualNode.this.environment.counts().dropped(DropReason.TOO_LARGE);
				return SendResult.TOO_LARGE;
			}
			return VirtualNode.this.mesh.send(VirtualNode.this, to, datagram);
		}

		@Override
		public void probeRefusal(MemberUri to, Message message, byte[] datagram, Runnable onRefused) {
			VirtualNode.this.mesh.probeRefusal(VirtualNode.this.uri, to, datagram, onRefused);
		}

	}

	/**
	 * Gives this node a status in its own member list, as failed self-probes do with
	 * extensions off. The node stops receiving its own packets, so it does not refute.
	 */
	void declareSelf(MemberStatus status) {
		this.mesh.cut(uri(), uri());
		parts().rumors().start(uri(), status, myself().incarnation(), null, Evidence.own(Evidence.Cause.PROBE_FAILED));
	}

}
