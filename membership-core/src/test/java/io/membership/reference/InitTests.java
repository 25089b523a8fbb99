package io.membership.reference;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.SocketBindException;
import io.membership.testsupport.ServerPorts;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Port of Tarantool's {@code test/integration/init_test.lua}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class InitTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 2);

	@Test
	@Order(1)
	void testJoin() {
		servers.node(1).membership().addMember(servers.node(2).uri());

		servers.node(2).awaitStatus(servers.node(1), MemberStatus.ALIVE);
	}

	@Test
	@Order(2)
	void testDeath() {
		servers.node(2).stop();
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.SUSPECT);
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.DEAD);

		servers.node(2).restart(TarantoolStyleNode.TUNED);
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.ALIVE);
		servers.node(2).awaitStatus(servers.node(1), MemberStatus.ALIVE);
	}

	@Test
	@Order(3)
	void testReinit() {
		TarantoolStyleNode observer = servers.node(2);
		Membership moving = servers.node(1).membership();
		MemberUri original = servers.node(1).uri();
		moving.addMember(observer.uri());
		observer.awaitStatus(original, MemberStatus.ALIVE);

		MemberUri otherHost = MemberUri.of("127.0.0.1", original.port());
		moving.reinit(otherHost.host(), otherHost.port());
		observer.awaitStatus(original, MemberStatus.DEAD);
		observer.awaitStatus(otherHost, MemberStatus.ALIVE);

		MemberUri otherPort = MemberUri.of("127.0.0.1", ServerPorts.free());
		moving.reinit(otherPort.host(), otherPort.port());
		try (SilentUdpPort left = new SilentUdpPort(original.port())) {
			observer.awaitStatus(original, MemberStatus.DEAD);
			observer.awaitStatus(otherHost, MemberStatus.DEAD);
			observer.awaitStatus(otherPort, MemberStatus.ALIVE);
		}

		moving.reinit(original.host(), original.port());
		servers.node(1).awaitStatus(observer, MemberStatus.ALIVE);
		observer.awaitStatus(original, MemberStatus.ALIVE);
	}

	@Test
	@Order(4)
	void testError() {
		int used = servers.node(2).port();

		assertThatExceptionOfType(SocketBindException.class)
			.isThrownBy(() -> servers.node(1).membership().reinit("localhost", used))
			.withMessage("Socket bind error (" + used + "/udp): Address already in use");

		servers.node(1).assertReaches(servers.node(1));
		servers.node(1).assertReaches(servers.node(2));
		servers.node(2).assertReaches(servers.node(1));
	}

}
