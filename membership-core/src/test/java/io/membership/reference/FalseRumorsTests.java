package io.membership.reference;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.membership.reference.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Port of Tarantool's {@code test/integration/false_rumors_test.lua}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class FalseRumorsTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 3);

	private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

	private final StatusRecorder recorder = new StatusRecorder();

	@Test
	@Order(1)
	void testSetup() {
		server().subscribe(this.recorder);

		servers.node(1).assertReaches(servers.node(2));
		servers.node(1).assertReaches(servers.node(3));
		assertThat(this.recorder.nonAlive).isEmpty();
	}

	/** Direct probes time out, but indirect probes still succeed. */
	@Test
	@Order(2)
	void testIndirectPing() {
		server().updateOptions((options) -> options.ackTimeout(Duration.ZERO));

		assertNoRumorFor(QUIET_PERIOD);
	}

	/**
	 * Indirect probes are now disabled too, so all probes of the first node fail. That
	 * node therefore suspects every member, including itself.
	 */
	@Test
	@Order(3)
	void testFlickering() {
		server().updateOptions((options) -> options.indirectProbes(0));

		eventually(
				() -> assertThat(this.recorder.nonAlive).isEqualTo(Map.of(servers.node(1).uri(), MemberStatus.SUSPECT,
						servers.node(2).uri(), MemberStatus.SUSPECT, servers.node(3).uri(), MemberStatus.SUSPECT)));
	}

	@Test
	@Order(4)
	void testNonsuspiciousness() {
		server().updateOptions((options) -> options.suspicionEnabled(false));

		// Check the listener's state, because the member list is updated before the
		// listener runs
		eventually(() -> assertThat(this.recorder.latest).isEqualTo(Map.of(servers.node(1).uri(), MemberStatus.ALIVE,
				servers.node(2).uri(), MemberStatus.ALIVE, servers.node(3).uri(), MemberStatus.ALIVE)));
		servers.all().forEach((server) -> servers.node(1).assertStatus(server, MemberStatus.ALIVE));
		this.recorder.nonAlive.clear();

		assertNoRumorFor(QUIET_PERIOD);
	}

	private void assertNoRumorFor(Duration time) {
		try (MembershipEventQueue changes = new MembershipEventQueue(server(), StatusRecorder::isRumor)) {
			changes.assertNothingChangesFor(time);
		}
		assertThat(this.recorder.nonAlive).isEmpty();
	}

	private static Membership server() {
		return servers.node(1).membership();
	}

	/** Records each member's latest status, and its latest status other than alive. */
	private static final class StatusRecorder implements MembershipListener {

		private final Map<MemberUri, MemberStatus> nonAlive = new ConcurrentHashMap<>();

		private final Map<MemberUri, MemberStatus> latest = new ConcurrentHashMap<>();

		@Override
		public void onEvent(MembershipEvent event) {
			if (event instanceof MemberStatusChangedEvent change) {
				this.latest.put(change.member().uri(), change.status());
				if (isRumor(change)) {
					this.nonAlive.put(change.member().uri(), change.status());
				}
			}
		}

		static boolean isRumor(MembershipEvent event) {
			return event instanceof MemberStatusChangedEvent change && change.status() != MemberStatus.ALIVE;
		}

	}

}
