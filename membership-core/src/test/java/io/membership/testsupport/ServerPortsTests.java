package io.membership.testsupport;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ServerPorts}.
 */
class ServerPortsTests {

	private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

	@Test
	void closedPortIsNotReturnedAgainAtOnce() {
		assertThat(ports(100)).doesNotHaveDuplicates();
	}

	@Test
	void portInUseForUdpIsSkipped() throws IOException {
		try (DatagramSocket used = new DatagramSocket(ServerPorts.free(), LOOPBACK)) {
			assertThat(ports(ServerPorts.BLOCK_SIZE)).doesNotContain(used.getLocalPort());
		}
	}

	@Test
	void portInUseForTcpIsSkipped() throws IOException {
		try (ServerSocket used = new ServerSocket(ServerPorts.free(), 1, LOOPBACK)) {
			assertThat(ports(ServerPorts.BLOCK_SIZE)).doesNotContain(used.getLocalPort());
		}
	}

	@Test
	void blockOfThisJvmCannotBeReservedAgain() {
		List<Integer> own = ports(ServerPorts.BLOCK_SIZE);
		for (int preferred = 0; preferred < ServerPorts.BLOCKS; preferred++) {
			try (DatagramSocket other = ServerPorts.reserveBlock(preferred)) {
				int first = other.getLocalPort();
				assertThat(own).noneMatch((port) -> port >= first && port < first + ServerPorts.BLOCK_SIZE);
			}
		}
	}

	private static List<Integer> ports(int count) {
		return IntStream.generate(ServerPorts::free).limit(count).boxed().toList();
	}

}
