package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.ServerAddress;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link PortChecker}. */
class PortCheckerTests {

	private final Queue<Runnable> checks = new ArrayDeque<>();

	private long nanos;

	private final PortChecker checker = new PortChecker(this.checks::add, () -> this.nanos);

	@Test
	void portOfAProcessThatAcceptsNothingItselfIsReachable() throws IOException {
		try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
			ServerAddress address = new ServerAddress(server.getInetAddress().getHostAddress(), server.getLocalPort());
			assertThat(this.checker.isUnreachable(address)).isFalse();
			this.checks.remove().run();
			assertThat(this.checker.isUnreachable(address)).isFalse();
		}
	}

	@Test
	void failedCheckCountsForFiveSeconds() throws IOException {
		// A socket that is bound but does not listen keeps other processes from the port
		try (Socket bound = new Socket()) {
			bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
			ServerAddress address = new ServerAddress(bound.getLocalAddress().getHostAddress(), bound.getLocalPort());
			assertThat(this.checker.isUnreachable(address)).isFalse();
			this.checks.remove().run();
			this.nanos = Duration.ofSeconds(4).toNanos();
			assertThat(this.checker.isUnreachable(address)).isTrue();
			assertThat(this.checks).isEmpty();
			this.nanos = Duration.ofSeconds(5).toNanos();
			assertThat(this.checker.isUnreachable(address)).isFalse();
			assertThat(this.checks).hasSize(1);
		}
	}

}
