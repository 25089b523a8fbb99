package io.membership.reference;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

import io.membership.EncryptionKey;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.ProbeResult;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Port of Tarantool's {@code test/integration/encryption_test.lua}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class TarantoolEncryptionTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 2, "XXXXXX", "YY",
			"ZZ");

	@Test
	@Order(1)
	void testJoin() {
		servers.node(1).membership().addMember(servers.node(2).uri());
		assertThat(servers.node(1).membership().encryptionKey()).isEmpty();

		eventuallyBothSeeEachOther(MemberStatus.ALIVE);
	}

	@Test
	@Order(2)
	void testEnableEncryption() {
		setKey(servers.node(2), "XXXXXX", " ".repeat(26) + "XXXXXX");
		eventuallyBothSeeEachOther(MemberStatus.NON_DECRYPTABLE);

		setKey(servers.node(1), "XXXXXX", " ".repeat(26) + "XXXXXX");
		eventuallyBothSeeEachOther(MemberStatus.ALIVE);

		servers.node(2).membership().leave();
		// The original does not wait here, and fails if its check runs before the LEAVE
		// arrives
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.LEFT);

		servers.node(2).membership().rejoin();
		servers.node(2).assertReaches(servers.node(1));
		servers.node(1).awaitStatus(servers.node(2), MemberStatus.ALIVE);
	}

	@Test
	@Order(3)
	void testChangeEncryption() {
		setKey(servers.node(1), "YY", " ".repeat(30) + "YY");
		eventuallyBothSeeEachOther(MemberStatus.NON_DECRYPTABLE);

		setKey(servers.node(2), "YY", " ".repeat(30) + "YY");
		eventuallyBothSeeEachOther(MemberStatus.ALIVE);
	}

	@Test
	@Order(4)
	void testDisableEncryption() {
		removeKey(servers.node(2));
		eventuallyBothSeeEachOther(MemberStatus.NON_DECRYPTABLE);

		removeKey(servers.node(1));
		eventuallyBothSeeEachOther(MemberStatus.ALIVE);
	}

	/**
	 * Unresolvable names must not block the lookup that identifies the sender of a
	 * non-decryptable packet. Deviation: a URI with a service name instead of a port is
	 * rejected immediately, so this test also probes names with a port.
	 */
	@Test
	@Order(5)
	void testGh36() {
		for (int i = 1; i <= 10; i++) {
			String host = String.format(Locale.ROOT, "s%03d", i);
			assertThatIllegalArgumentException().isThrownBy(() -> servers.node(2).membership().probeUri(host + ":oO"));
			MemberUri unresolvable = MemberUri.of(host, 9);
			assertThat(servers.node(2).probe(unresolvable)).isNotInstanceOf(ProbeResult.Alive.class);
		}

		setKey(servers.node(1), "ZZ", " ".repeat(30) + "ZZ");
		eventuallyBothSeeEachOther(MemberStatus.NON_DECRYPTABLE);
	}

	private static void setKey(TarantoolStyleNode server, String key, String padded) {
		server.encrypt(key);
		assertThat(server.membership().encryptionKey()).map(EncryptionKey::toByteArray)
			.contains(padded.getBytes(StandardCharsets.US_ASCII));
	}

	private static void removeKey(TarantoolStyleNode server) {
		server.membership().setEncryptionKey(null);
		assertThat(server.membership().encryptionKey()).isEmpty();
	}

	private static void eventuallyBothSeeEachOther(MemberStatus status) {
		servers.node(1).awaitStatus(servers.node(2), status);
		servers.node(2).awaitStatus(servers.node(1), status);
	}

}
