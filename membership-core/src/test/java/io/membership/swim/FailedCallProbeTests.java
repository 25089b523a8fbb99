package io.membership.swim;

import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the immediate probe that {@link SwimProtocol#doubt} starts when the application
 * reports a failed call to a member.
 */
class FailedCallProbeTests {

	private static final MembershipOptions ALL = MembershipOptions.REFERENCE.toBuilder()
		.extensions(MembershipOptions.ALL_EXTENSIONS)
		.build();

	private static final Duration MOMENT = Duration.ofMillis(10);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(18);

	@Nested
	class CrashedMember {

		@ParameterizedTest
		@ValueSource(ints = { 3, 20, 100 })
		void isDeclaredDeadClusterWideWithinASecond(int size) {
			List<VirtualNode> nodes = cluster().star(size, ALL);
			cluster().advance(Duration.ofSeconds(20));
			VirtualNode crashed = nodes.get(size - 1);
			cluster().refuse(crashed);
			crashed.crash();
			nodes.get(0).protocol().doubt(crashed.uri());
			Duration detectionTime = cluster().until("all nodes see the member as dead", Duration.ofSeconds(5),
					() -> nodes.stream()
						.filter((node) -> node != crashed)
						.allMatch((node) -> node.sees(crashed, MemberStatus.DEAD)));
			assertThat(detectionTime).isLessThan(Duration.ofSeconds(1));
		}

		@Test
		void isSuspectedQuicklyIfItsHostIsDown() {
			List<VirtualNode> nodes = cluster().star(10, ALL);
			cluster().advance(Duration.ofSeconds(20));
			VirtualNode crashed = nodes.get(9);
			crashed.crash();
			nodes.get(0).protocol().doubt(crashed.uri());
			cluster().until("the member is suspected", Duration.ofMillis(500),
					() -> nodes.get(0).sees(crashed, MemberStatus.SUSPECT));
		}

	}

	@Nested
	class RunningNode {

		private final VirtualNode node = cluster().node(1, ALL);

		private final FakePeer other = cluster().peer(2).answering();

		@BeforeEach
		void begin() {
			this.node.begin(this.other);
			cluster().advance(MOMENT);
			this.other.clearReceived();
		}

		@Test
		void isProbedWithoutAStatusChange() {
			int before = this.node.events().size();
			this.node.protocol().doubt(this.other.uri());
			cluster().advance(MOMENT);
			assertThat(pings()).isPositive();
			assertThat(this.node.events()).hasSize(before);
		}

		@Test
		void isProbedOncePerAckTimeoutDespiteRepeatedReports() {
			this.node.protocol().doubt(this.other.uri());
			cluster().advance(MOMENT);
			int once = pings();
			for (int i = 0; i < 10; i++) {
				this.node.protocol().doubt(this.other.uri());
				cluster().advance(MOMENT);
			}
			assertThat(pings()).isEqualTo(once);
			cluster().advance(ALL.ackTimeout());
			this.node.protocol().doubt(this.other.uri());
			cluster().advance(MOMENT);
			assertThat(pings()).isGreaterThan(once);
		}

		@Test
		void isNotProbedIfItIsANonMemberOrThisNode() {
			long before = cluster().packetCount();
			this.node.protocol().doubt(uri(99));
			this.node.protocol().doubt(this.node.uri());
			cluster().advance(MOMENT);
			assertThat(cluster().packetCount()).isEqualTo(before);
		}

		private int pings() {
			return this.other.received(Message.Ping.class).size();
		}

	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

}
