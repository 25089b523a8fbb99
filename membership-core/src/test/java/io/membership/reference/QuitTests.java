package io.membership.reference;

import java.io.IOException;
import java.time.Duration;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessageUnpacker;

import static io.membership.reference.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Port of Tarantool's {@code test/integration/quit_test.lua}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QuitTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 2);

	/**
	 * Options that keep a node from probing during the test. A probing node would learn
	 * that it was marked as left and refute that. The original relies on timing to avoid
	 * this.
	 */
	private static final MembershipOptions PASSIVE = TarantoolStyleNode.TUNED.toBuilder()
		.protocolPeriod(Duration.ofMinutes(1))
		.antiEntropyPeriod(Duration.ofMinutes(1))
		.suspectTimeout(Duration.ofMinutes(1))
		.build();

	@Test
	@Order(1)
	void testJoin() {
		servers.node(1).membership().addMember(servers.node(2).uri());

		servers.node(2).awaitStatus(servers.node(1), MemberStatus.ALIVE);
	}

	@Test
	@Order(2)
	void testQuit() {
		assertThat(servers.node(2).membership().leave()).isTrue();

		servers.node(1).awaitStatus(servers.node(2), MemberStatus.LEFT);
		assertThat(servers.node(2).membership().leave()).isFalse();
	}

	/**
	 * This test starts a new process, because a restarted Tarantool node also has an
	 * empty member list and incarnation 1. Restarting with {@code rejoin()} is tested in
	 * {@link TarantoolEncryptionTests}.
	 */
	@Test
	@Order(3)
	void testRejoin() {
		servers.node(2).restart(PASSIVE);
		servers.node(1).membership().addMember(servers.node(2).uri());

		servers.node(1).awaitStatus(servers.node(2), MemberStatus.ALIVE);
	}

	@Test
	@Order(4)
	void testMarkLeft() {
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.ALIVE);
		// Wait for the PING from which server 2 learns its new incarnation
		eventually(() -> assertThat(servers.node(1).membership().member(servers.node(2).uri())).map(Member::incarnation)
			.contains(servers.node(2).membership().myself().incarnation()));

		assertThat(servers.node(1).membership().markLeft(servers.node(2).uri())).isTrue();
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.LEFT);

		assertThat(servers.node(1).membership().markLeft(servers.node(2).uri())).isFalse();
		try (SilentUdpPort unknown = new SilentUdpPort(0)) {
			assertThat(servers.node(1).membership().markLeft(unknown.uri())).isFalse();
		}
	}

	/**
	 * Every alive member receives the LEAVE, even if its name has not been resolved yet.
	 * The original covers this only implicitly, in {@link #testQuit()}.
	 */
	@Test
	@Order(5)
	void quitBeforeANameIsResolved() throws IOException {
		// A periodic PING could precede the LEAVE
		servers.node(1).stop();
		servers.node(1).restart(PASSIVE);
		try (SilentUdpPort peer = new SilentUdpPort(0)) {
			servers.node(1).membership().addMember(peer.uri());

			assertThat(servers.node(1).membership().leave()).isTrue();

			try (MessageUnpacker message = MessagePack.newDefaultUnpacker(peer.receive())) {
				assertThat(message.unpackArrayHeader()).isEqualTo(4);
				assertThat(message.unpackString()).isEqualTo(servers.node(1).uri().toString());
				assertThat(message.unpackString()).isEqualTo("LEAVE");
			}
		}
	}

}
