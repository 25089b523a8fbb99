package io.membership.swim;

import java.util.Objects;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.Payload;
import io.membership.packet.Rumor;
import io.membership.swim.gossip.DeadJavaMemberReporter;
import io.membership.swim.gossip.GossipHandler;
import io.membership.swim.gossip.TarantoolIntroducer;
import io.membership.swim.join.HostNameWarning;
import io.membership.swim.state.MemberTable;
import org.jspecify.annotations.Nullable;

/** Reacts to a message from a Tarantool node, after its rumors have been applied. */
final class TarantoolMessageHandler {

	private final MemberTable table;

	private final GossipHandler gossip;

	private final TarantoolIntroducer introducer;

	private final DeadJavaMemberReporter deadJavaMembers;

	private final HostNameWarning hostNameWarning;

	TarantoolMessageHandler(MemberTable table, GossipHandler gossip, TarantoolIntroducer introducer,
			DeadJavaMemberReporter deadJavaMembers, HostNameWarning hostNameWarning) {
		this.table = table;
		this.gossip = gossip;
		this.introducer = introducer;
		this.deadJavaMembers = deadJavaMembers;
		this.hostNameWarning = hostNameWarning;
	}

	/**
	 * Handles one message.
	 * @param before the sender's state before the message, or {@code null}
	 */
	void receive(MemberUri sender, @Nullable Rumor before, Message message) {
		this.hostNameWarning.onMessageFrom(sender);
		if (Objects.requireNonNull(this.table.get(sender)).supersedes(before)) {
			this.introducer.introduce(sender, TarantoolIntroducer.MAX_INTRODUCTIONS);
		}
		else if (message instanceof Message.SyncRequest) {
			// This periodic request makes up for an introduction that was lost
			this.introducer.introduce(sender, 1);
		}
		Stream.concat(message.rumors().stream(), message.entries().stream()).forEach((rumor) -> {
			if (rumor.uri().equals(sender)) {
				detectRestart(rumor);
			}
			else {
				this.introducer.onReport(sender, rumor);
				this.deadJavaMembers.onReport(sender, rumor);
			}
		});
	}

	/**
	 * Accepts the payload of a restarted node that has reached the incarnation of its
	 * former process. The raised incarnation makes the node announce its state again.
	 */
	private void detectRestart(Rumor own) {
		Rumor known = this.table.get(own.uri());
		if (known != null && own.isAlive() && own.incarnation() == known.incarnation() && own.payload() != null
				&& !this.table.flags(own.uri()).isPayloadOutdated()
				&& Payload.hashOf(own.payload()) != Payload.hashOf(known.payload())) {
			this.gossip.originate(own.uri(), MemberStatus.ALIVE, own.incarnation() + 1, own.payload(),
					Evidence.reported(Cause.RUMOR, own.uri()));
		}
	}

}
