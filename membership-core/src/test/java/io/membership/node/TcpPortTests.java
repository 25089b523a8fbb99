package io.membership.node;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipException;
import io.membership.MembershipTransport;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Real nodes and the TCP port with the number of their UDP port.
 */
class TcpPortTests {

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	@Test
	void aNodeWithoutUdpJoinsOneThatChoosesAndSaysGoodbye() throws Exception {
		try (Membership first = node(freePort()).transport(MembershipTransport.TCP).start();
				Membership second = node(freePort()).seeds(first.myself().uri().toString()).start()) {
			await().atMost(PATIENCE)
				.until(() -> second.reachedByTcp().contains(first.myself().uri()) && first.members().size() == 2);

			first.leave();

			await().atMost(PATIENCE)
				.until(() -> second.member(first.myself().uri()).orElseThrow().status() == MemberStatus.LEFT);
			first.start();
			assertThat(first.state().failures() + second.state().failures()).isZero();
		}
	}

	@Test
	void aPortThatIsTakenStopsOnlyANodeThatCannotDoWithout() throws Exception {
		try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			assertThatExceptionOfType(MembershipException.class)
				.isThrownBy(node(web.getLocalPort()).transport(MembershipTransport.TCP)::start)
				.withMessageContainingAll("membership.transport", "TCP port " + web.getLocalPort());

			try (Membership first = node(web.getLocalPort()).start();
					Membership second = node(0).seeds(first.myself().uri().toString()).start()) {
				await().atMost(PATIENCE).until(() -> second.members().size() == 2);
			}
		}
	}

	private static int freePort() throws Exception {
		try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			return free.getLocalPort();
		}
	}

	private static MembershipBuilder node(int port) {
		return Membership.builder().bindAddress("127.0.0.1").port(port);
	}

}
