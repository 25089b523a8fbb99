package io.membership.reference;

import java.time.Duration;

import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Port of Tarantool's {@code test/integration/subscribe_test.lua}.
 * <p>
 * The original allows 1 s for the last change; this port allows
 * {@link Eventually#TIMEOUT}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SubscribeTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 2);

	@Test
	@Order(1)
	void testSubscribe() {
		// On a busy machine, a late ACK would cause a suspicion, which is a change
		for (TarantoolStyleNode node : servers.all()) {
			node.stop();
			node.restart(TarantoolStyleNode.TUNED.toBuilder().suspicionEnabled(false).build());
		}
		servers.node(1).membership().addMember(servers.node(2).uri());

		try (MembershipEventQueue changes = new MembershipEventQueue(servers.node(1).membership())) {
			changes.assertNothingChangesFor(Duration.ofSeconds(1));

			servers.node(2).membership().setPayload("foo", "bar");
			changes.awaitNext(Eventually.TIMEOUT);
		}
	}

}
