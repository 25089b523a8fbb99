package io.membership.reference;

import io.membership.MemberStatus;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Port of Tarantool's {@code test/integration/dead_myself_test.lua}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DeadMyselfTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("not-available", 1);

	@Test
	@Order(1)
	void testDead() {
		servers.node(1).awaitStatus(servers.node(1), MemberStatus.DEAD);
	}

}
