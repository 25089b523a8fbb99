package io.membership.reference;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Port of Tarantool's {@code test/integration/reload_test.lua}.
 * <p>
 * The original reloads the Lua module while the node runs. Here the application repeats
 * its setup calls. Other members must see no change, and the node must keep its state.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class ReloadTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 2, "YY");

	private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);

	@Test
	@Order(1)
	void testReloadSlow() {
		Membership reloaded = servers.node(1).membership();
		servers.all().forEach(TarantoolStyleNode::relaxTimeouts);
		servers.node(1).assertReaches(servers.node(2));
		servers.node(2).assertStatus(servers.node(1), MemberStatus.ALIVE);

		try (MembershipEventQueue events = new MembershipEventQueue(servers.node(2).membership())) {
			reloaded.start();
			events.assertNothingChangesFor(QUIET_PERIOD);

			reloaded.reinit("localhost", servers.node(1).port());
			events.assertNothingChangesFor(QUIET_PERIOD);

			reload(servers.node(1));
			events.assertNothingChangesFor(QUIET_PERIOD);

			servers.node(1).assertReaches(servers.node(2));
			events.assertNothingChangesFor(Duration.ZERO);
		}
	}

	@Test
	@Order(2)
	void testReloadFast() {
		TarantoolStyleNode reloaded = servers.node(1);
		TarantoolStyleNode other = servers.node(2);
		reloaded.assertReaches(other);
		other.assertStatus(reloaded, MemberStatus.ALIVE);
		MembershipOptions options = reloaded.membership().options();

		reload(reloaded);
		assertThat(reloaded.membership().options()).isEqualTo(options);
		other.membership().setPayload("k", "v1");
		other.assertReaches(reloaded);
		assertThat(reloaded.payloadOf(other.uri())).isEqualTo(Map.of("k", "v1"));

		try (MembershipEventQueue changes = new MembershipEventQueue(reloaded.membership())) {
			reload(reloaded);
			other.membership().setPayload("k", "v2");
			changes.awaitNext(Eventually.TIMEOUT);
			assertThat(reloaded.payloadOf(other.uri())).isEqualTo(Map.of("k", "v2"));
		}

		other.encrypt("YY");
		reload(other);
		reloaded.awaitStatus(other, MemberStatus.NON_DECRYPTABLE);
		other.awaitStatus(reloaded, MemberStatus.NON_DECRYPTABLE);

		reloaded.encrypt("YY");
		reloaded.awaitStatus(other, MemberStatus.ALIVE);
		other.awaitStatus(reloaded, MemberStatus.ALIVE);
	}

	/** Repeats all calls with which an application sets up its node. */
	private static void reload(TarantoolStyleNode server) {
		Membership membership = server.membership();
		membership.start();
		membership.reinit("localhost", server.port());
		membership.updateOptions((options) -> options);
		membership.setEncryption(membership.encryption());
		membership.setAllowedMembers(List.of());
	}

}
