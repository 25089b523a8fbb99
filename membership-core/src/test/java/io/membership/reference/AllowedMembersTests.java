package io.membership.reference;

import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.Membership;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.membership.reference.Eventually.eventually;

/**
 * Port of Tarantool's {@code test/integration/allowed_members_test.lua}.
 * <p>
 * Deviation: a node never removes itself, even if it is not an allowed member. In this
 * test it is allowed, as in the original.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class AllowedMembersTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 5);

	@Test
	@Order(1)
	void testSmoke() {
		TarantoolStyleNode myself = servers.node(1);
		servers.all().forEach(myself::assertReaches);
		Membership membership = myself.membership();

		membership.setAllowedMembers(List.of(myself.uri(), servers.node(2).uri(), servers.node(4).uri()));

		eventually(() -> servers.all().forEach((server) -> myself.assertStatus(server, MemberStatus.ALIVE)));
		try (MembershipEventQueue changes = new MembershipEventQueue(membership)) {
			changes.assertNothingChangesFor(Duration.ofSeconds(2));
		}
		servers.all().forEach((server) -> myself.assertStatus(server, MemberStatus.ALIVE));

		servers.node(4).stop();
		servers.node(5).stop();

		myself.awaitStatus(servers.node(4), MemberStatus.DEAD);
		myself.assertStatus(servers.node(2), MemberStatus.ALIVE);
		myself.assertStatus(servers.node(3), MemberStatus.ALIVE);
		myself.assertStatus(servers.node(4), MemberStatus.DEAD);
		myself.assertStatus(servers.node(5), null);
	}

}
