package io.membership.reference;

import java.time.Duration;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.BeforeAll;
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
 * Port of Tarantool's {@code test/integration/dissemination_test.lua}.
 * <p>
 * A hundred members do not fit in one packet, so this test exercises the size limit.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class TarantoolDisseminationTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 100);

	private static final int COUNT = 100;

	/**
	 * The maximum size of a rumor with a URI like {@code localhost:12345} and no payload.
	 */
	private static final int SIZE_OF_AN_EVENT = 24;

	/**
	 * Replaces the 200 ms of Tarantool's test. With that period, one delay makes the
	 * nodes suspect each other, and their probes and rumors then need more CPU time than
	 * a machine has that also runs other tests.
	 */
	private static final Duration PERIOD = Duration.ofSeconds(1);

	/** The time allowed for convergence. It leaves room for a busy machine. */
	private static final Duration TIMEOUT = PERIOD.multipliedBy(120);

	@BeforeAll
	static void slowDown() {
		servers.all()
			.forEach((server) -> server.membership()
				.updateOptions((options) -> options.protocolPeriod(PERIOD)
					.ackTimeout(PERIOD)
					.antiEntropyPeriod(PERIOD.multipliedBy(10))
					.suspectTimeout(PERIOD.multipliedBy(10))));
	}

	@Test
	@Order(1)
	void testDiscoverJoin() {
		servers.all().forEach(servers.node(1)::assertReaches);
		assertThat(servers.node(1).unansweredProbes()).isLessThan(COUNT / 10);

		eventually(TIMEOUT, () -> assertThat(servers.all())
			.allSatisfy((server) -> assertThat(aliveMembersOf(server)).isEqualTo(COUNT)));
		assertThat(servers.all()).allSatisfy((server) -> assertThat(server.sizeChecker().largest())
			.as("full datagrams, or the size trap has nothing to catch")
			.isGreaterThan(TarantoolStyleNode.TUNED.maxPacketSize() - SIZE_OF_AN_EVENT));
	}

	private static long aliveMembersOf(TarantoolStyleNode server) {
		return server.membership()
			.members()
			.values()
			.stream()
			.map(Member::status)
			.filter(MemberStatus.ALIVE::equals)
			.count();
	}

	@Test
	@Order(2)
	void testDiscoverKill() {
		MemberUri killed = servers.node(1).uri();

		servers.node(1).stop();

		eventually(TIMEOUT, () -> assertThat(servers.all().subList(1, COUNT))
			.allSatisfy((server) -> assertThat(server.statusOf(killed)).isNotNull().isNotEqualTo(MemberStatus.ALIVE)));
	}

}
