package io.membership.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.net.EventLoopGroup;
import io.membership.net.Platform;
import io.membership.net.UdpRefusals;
import io.membership.node.transport.LifelineHandshake;
import io.membership.test.CapturedLog;
import io.membership.testsupport.ServerPorts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests lifelines (idle TCP connections for crash detection) between nodes on loopback
 * sockets.
 */
@Timeout(60)
class LifelineNodeTests {

	private static final int SIZE = 4;

	@RegisterExtension
	final CapturedLog log = new CapturedLog(LifelineHandshake.class).atLevel(Level.DEBUG);

	private final List<Membership> nodes = new ArrayList<>();

	@AfterEach
	void closeAll() {
		this.nodes.forEach(Membership::crash);
	}

	@Test
	void crashIsDetectedWithoutASuspicionTimeout() {
		UdpRefusals.assumeReported();
		startCluster(Platform.REAL);
		killOne();
	}

	@Test
	void crashIsDetectedWithoutASuspicionTimeoutOnASharedThread() {
		UdpRefusals.assumeReported();
		try (EventLoopGroup group = new EventLoopGroup(1)) {
			startCluster(group);
			killOne();
		}
	}

	@Test
	void closedNodeReleasesItsPortAndLeaves() throws IOException {
		startCluster(Platform.REAL);
		Membership leaving = this.nodes.remove(0);
		int port = leaving.myself().uri().port();
		leaving.close();
		try (ServerSocket next = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
			assertThat(next.isBound()).isTrue();
		}
		awaitAll(leaving.myself().uri(), MemberStatus.LEFT);
	}

	private void startCluster(Platform platform) {
		for (int i = 0; i < SIZE; i++) {
			this.nodes.add(Membership.builder()
				.platform(platform)
				.bindAddress("127.0.0.1")
				.advertisedHost("127.0.0.1")
				.port(ServerPorts.free())
				.seeds(this.nodes.stream()
					.map((node) -> node.myself().uri().toString())
					.limit(1)
					.toArray(String[]::new))
				.start());
		}
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.until(() -> this.nodes.stream().allMatch((node) -> openLifelines(node) == SIZE - 1));
	}

	private void killOne() {
		Membership crashed = this.nodes.remove(SIZE - 1);
		MemberUri uri = crashed.myself().uri();
		crashed.crash();
		awaitAll(uri, MemberStatus.DEAD);
		assertThat(this.nodes).extracting((node) -> node.member(uri).map(Member::evidence).orElseThrow())
			.anySatisfy((evidence) -> {
				assertThat(evidence.cause()).isEqualTo(Evidence.Cause.REFUSED);
				assertThat(evidence.refused()).isNotEmpty();
				// A broken lifeline makes a member a witness without a refusal
				assertThat(Stream.concat(evidence.refused().stream(), evidence.accusers().stream()).distinct())
					.hasSizeGreaterThan(1);
			});
	}

	private void awaitAll(MemberUri member, MemberStatus status) {
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.until(() -> this.nodes.stream()
				.allMatch((node) -> node.member(member).map(Member::status).orElse(null) == status));
	}

	private long openLifelines(Membership node) {
		return this.log.messages()
			.stream()
			.filter((line) -> line.contains("self=" + node.myself().uri() + " "))
			.distinct()
			.count();
	}

}
