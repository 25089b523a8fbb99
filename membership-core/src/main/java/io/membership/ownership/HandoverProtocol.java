package io.membership.ownership;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.support.Cancellable;
import io.membership.swim.SwimProtocol;
import io.membership.swim.state.ProtocolEnvironment;
import org.jspecify.annotations.Nullable;

/**
 * Connects the handovers of all jobs to one run of the node. Confined to the protocol
 * thread, except for {@link #onWorkEnded} and {@link #submit}.
 */
final class HandoverProtocol {

	private static final int LIST_REQUESTS_PER_PERIOD = 4;

	private final OwnershipRegistry registry;

	private final ProtocolEnvironment environment;

	private final SwimProtocol protocol;

	private final Executor protocolThread;

	private final ClaimSender sender;

	private final ClaimResponder responder;

	private @Nullable Cancellable timer;

	private long timerNanos;

	private long nextListRequestNanos;

	HandoverProtocol(OwnershipRegistry registry, ProtocolEnvironment environment, SwimProtocol protocol,
			Executor protocolThread) {
		this.registry = registry;
		this.environment = environment;
		this.protocol = protocol;
		this.protocolThread = protocolThread;
		this.sender = new ClaimSender(registry, this, environment, protocol);
		this.responder = new ClaimResponder(registry, this, environment, protocol);
		this.nextListRequestNanos = environment.nanoTime();
	}

	SwimProtocol swim() {
		return this.protocol;
	}

	ClaimSender sender() {
		return this.sender;
	}

	void receive(Message message) {
		MemberUri from = message.sender();
		if (from != null && message instanceof Message.Claim claim) {
			this.responder.receive(from, claim);
		}
		else if (from != null && message instanceof Message.Released reply) {
			this.sender.receive(from, reply);
		}
	}

	void advance() {
		this.sender.sendDueRequests();
		this.responder.forgetOldRequests();
	}

	/** Reports that a listener has returned or an awaited hold was closed. */
	void onWorkEnded() {
		submit(this.responder::replyToReleasedClaims);
	}

	void submit(Runnable task) {
		try {
			this.protocolThread.execute(task);
		}
		catch (RejectedExecutionException _) {
			// The node has stopped, so it has no handover
		}
	}

	/**
	 * Causes an iteration of the event loop at a time, or earlier. A caller that still
	 * waits after an iteration must call this method again.
	 */
	void wakeAt(long nanos) {
		Cancellable previous = this.timer;
		if (previous == null || nanos - this.timerNanos < 0) {
			this.timer = this.environment.schedule(Duration.ofNanos(Math.max(0, nanos - this.environment.nanoTime())),
					() -> this.timer = null);
			this.timerNanos = nanos;
			if (previous != null) {
				previous.cancel();
			}
		}
	}

	boolean answersClaims(MemberUri member) {
		return this.protocol.isSupportedBy(member, Message.Capability.HANDOVER);
	}

	boolean awaitsMemberList() {
		return this.protocol.hasAlivePeer() && !this.protocol.hasJoinAttemptEnded();
	}

	/**
	 * Pings a member whose ACK lets this node compare the member lists. Among many
	 * Tarantool nodes, the probes would reach such a member only after many periods. A
	 * caller that still waits after an iteration must call this method again.
	 */
	void requestMemberList() {
		long now = this.environment.nanoTime();
		if (now - this.nextListRequestNanos >= 0) {
			this.nextListRequestNanos = now + this.registry.handoverNanos() / LIST_REQUESTS_PER_PERIOD;
			List<MemberUri> peers = this.registry.alivePeers()
				.filter((peer) -> this.protocol.isSupportedBy(peer, Message.Capability.VIEW_DIGEST))
				.toList();
			if (!peers.isEmpty()) {
				this.protocol.contact(peers.get(this.environment.random().nextInt(peers.size())));
			}
		}
		wakeAt(this.nextListRequestNanos);
	}

	void fetchMembersOf(MemberUri member) {
		this.protocol.syncWith(member);
	}

	/** Returns the size of the largest message that every path carries. */
	int safeMessageBytes() {
		return this.environment.format()
			.capacity(Math.min(ProtocolEnvironment.SAFE_BYTES, this.protocol.options().maxPacketSize()));
	}

}
