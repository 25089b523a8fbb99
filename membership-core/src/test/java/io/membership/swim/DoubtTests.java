package io.membership.swim;

import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the immediate probe that {@link SwimProtocol#doubt} starts when the application
 * reports a failed call to a member.
 */
class DoubtTests {

	private static final MembershipOptions ALL = MembershipOptions.REFERENCE.toBuilder()
		.extensions(MembershipOptions.ALL_EXTENSIONS)
		.build();

	private static final Duration A_MOMENT = Duration.ofMillis(10);

	private final VirtualMesh mesh = new VirtualMesh(18);

	@Nested
	class OfOneWhoIsGone {

		@ParameterizedTest
		@ValueSource(ints = { 3, 20, 100 })
		void isDeclaredDeadClusterWideWithinASecond(int size) {
			List<VirtualNode> nodes = mesh().star(size, ALL);
			mesh().advance(Duration.ofSeconds(20));
			VirtualNode gone = nodes.get(size - 1);
			mesh().refuse(gone);
			gone.crash();
			nodes.get(0).protocol().doubt(gone.uri());
			Duration known = mesh().until("all nodes see the member as dead", Duration.ofSeconds(5),
					() -> nodes.stream()
						.filter((node) -> node != gone)
						.allMatch((node) -> node.sees(gone, MemberStatus.DEAD)));
			assertThat(known).isLessThan(Duration.ofSeconds(1));
		}

		@Test
		void isSuspectedQuicklyIfItsHostIsDown() {
			List<VirtualNode> nodes = mesh().star(10, ALL);
			mesh().advance(Duration.ofSeconds(20));
			VirtualNode gone = nodes.get(9);
			gone.crash();
			nodes.get(0).protocol().doubt(gone.uri());
			mesh().until("the member is suspected", Duration.ofMillis(500),
					() -> nodes.get(0).sees(gone, MemberStatus.SUSPECT));
		}

	}

	@Nested
	class OfOneWhoLives {

		private final VirtualNode node = mesh().node(1, ALL);

		private final FakePeer other = mesh().peer(2).answering();

		@BeforeEach
		void begin() {
			this.node.begin(this.other);
			mesh().advance(A_MOMENT);
			this.other.forget();
		}

		@Test
		void isProbedWithoutAStatusChange() {
			int before = this.node.events().size();
			this.node.protocol().doubt(this.other.uri());
			mesh().advance(A_MOMENT);
			assertThat(pings()).isPositive();
			assertThat(this.node.events()).hasSize(before);
		}

		@Test
		void isProbedOncePerAckTimeoutDespiteRepeatedReports() {
			this.node.protocol().doubt(this.other.uri());
			mesh().advance(A_MOMENT);
			int once = pings();
			for (int i = 0; i < 10; i++) {
				this.node.protocol().doubt(this.other.uri());
				mesh().advance(A_MOMENT);
			}
			assertThat(pings()).isEqualTo(once);
			mesh().advance(ALL.ackTimeout());
			this.node.protocol().doubt(this.other.uri());
			mesh().advance(A_MOMENT);
			assertThat(pings()).isGreaterThan(once);
		}

		@Test
		void isNotProbedIfItIsANonMemberOrThisNode() {
			long before = mesh().datagrams();
			this.node.protocol().doubt(uri(99));
			this.node.protocol().doubt(this.node.uri());
			mesh().advance(A_MOMENT);
			assertThat(mesh().datagrams()).isEqualTo(before);
		}

		private int pings() {
			return this.other.received(Message.Ping.class).size();
		}

	}

	private VirtualMesh mesh() {
		return this.mesh;
	}

}
