package io.membership.reference;

import java.io.IOException;
import java.util.Map;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessagePack;

import static io.membership.reference.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Port of Tarantool's {@code test/integration/payload_test.lua}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PayloadTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 2);

	@Test
	@Order(1)
	void testPayload() throws IOException {
		Membership server = servers.node(1).membership();
		server.setPayload("foo1", Map.of("bar", "buzz"));
		server.addMember(servers.node(2).uri());
		eventuallyIsSeen(MemberStatus.ALIVE, Map.of("foo1", Map.of("bar", "buzz")));

		server.setPayload("foo2", 42);
		eventuallyIsSeen(MemberStatus.ALIVE, Map.of("foo1", Map.of("bar", "buzz"), "foo2", 42L));

		server.setPayload("foo1", null);
		eventuallyIsSeen(MemberStatus.ALIVE, Map.of("foo2", 42L));

		rumorWithANumberForPayload();
	}

	/**
	 * Tests a rumor whose payload is a number instead of a map. In Tarantool's test,
	 * server 1 gossips a dead member with the URI {@code 13301} and such a payload, and
	 * server 2 lists the member with an empty payload. This library accepts only URIs of
	 * the form {@code host:port}. This test therefore sends server 1 two rumors, and the
	 * server must drop the one with the invalid URI and gossip the other.
	 */
	private static void rumorWithANumberForPayload() throws IOException {
		try (SilentUdpPort sender = new SilentUdpPort(0)) {
			sender.send(deadWithPayload37(sender.uri(), "13301", sender.uri().toString()), servers.node(1).uri());

			eventuallyIsSeen(sender.uri(), MemberStatus.DEAD, Map.of());
			assertThat(servers.node(1).dropped(DropReason.BAD_EVENT)).isOne();
			assertThat(servers.node(2).dropped(DropReason.BAD_EVENT)).isZero();
			assertThat(servers.all()).allSatisfy((server) -> assertThat(server.membership().members())
				.containsOnlyKeys(servers.node(1).uri(), servers.node(2).uri(), sender.uri()));
		}
	}

	private static byte[] deadWithPayload37(MemberUri sender, String... uris) throws IOException {
		try (MessageBufferPacker packer = MessagePack.newDefaultBufferPacker()) {
			packer.packArrayHeader(4).packString(sender.toString()).packString("LEAVE").packNil();
			packer.packArrayHeader(uris.length);
			for (String uri : uris) {
				packer.packArrayHeader(5).packString(uri).packInt(MemberStatus.DEAD.code()).packInt(31);
				packer.packInt(37).packInt(2);
			}
			return packer.toByteArray();
		}
	}

	private static void eventuallyIsSeen(MemberStatus status, Map<String, Object> payload) {
		eventuallyIsSeen(servers.node(1).uri(), status, payload);
	}

	private static void eventuallyIsSeen(MemberUri uri, MemberStatus status, Map<String, Object> payload) {
		eventually(() -> {
			servers.node(2).assertStatus(uri, status);
			assertThat(servers.node(2).payloadOf(uri)).isEqualTo(payload);
		});
	}

}
