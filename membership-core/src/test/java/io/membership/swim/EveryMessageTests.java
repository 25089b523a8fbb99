package io.membership.swim;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.membership.DropReason;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Each kind of message is written, read and handed to the part that it concerns. Who adds
 * one finds here what is missing.
 */
class EveryMessageTests {

	private static final ProbeData DATA = ProbeData.of(uri(2), uri(1), 1);

	private final VirtualMesh mesh = new VirtualMesh(17);

	private final FakePeer peer = this.mesh.peer(2);

	private final VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS).begin(this.peer);

	static Stream<Message> messages() {
		List<Rumor> rumors = List.of();
		return Stream.of(new Message.Ping(uri(2), DATA, rumors), new Message.Ack(uri(2), DATA.answered(2), rumors),
				new Message.SyncRequest(uri(2), rumors, rumors), new Message.SyncAck(uri(2), rumors, rumors),
				new Message.Leave(uri(2), rumors), new Message.ShortPing(uri(2), 1, 1, rumors),
				new Message.ShortAck(uri(2), 1, 1, 1, rumors), new Message.Nack(uri(2), DATA, false, rumors),
				new Message.Gossip(uri(2), rumors), new Message.SyncDigests(uri(2), List.of(1L), rumors),
				new Message.SyncRange(uri(2), 0, -1, false, rumors, rumors),
				new Message.Published(uri(2), List.of(), rumors), new Message.Lifeline(uri(2), 1, 2, 3, rumors),
				new Message.RecentlyPublished(uri(2), List.of(1L, 0L), rumors),
				new Message.MissedPublished(uri(2), List.of(1L), rumors));
	}

	@Test
	void noneIsForgottenHere() {
		assertThat(Stream.concat(messages().<Class<?>>map(Message::getClass), Stream.of(Message.Unknown.class)))
			.containsExactlyInAnyOrderElementsOf(Arrays.asList(Message.class.getPermittedSubclasses()));
	}

	@ParameterizedTest
	@MethodSource("messages")
	void isUnderstood(Message message) {
		this.peer.send(this.node.uri(), message);
		this.mesh.advance(MembershipOptions.DEFAULTS.ackTimeout());
		assertThat(this.node.environment().counts().dropped()).doesNotContain(DropReason.UNKNOWN_TYPE,
				DropReason.MALFORMED);
	}

}
