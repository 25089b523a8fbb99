package io.membership.reference;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.membership.reference.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Port of Tarantool's {@code test/integration/probe_uri_test.lua}.
 * <p>
 * The original probes three bad addresses and expects three warnings. This library
 * rejects two of them ({@code unix/:/dev/null} and {@code -:/}) as malformed, so only the
 * unknown host causes a warning.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProbeUriTests {

	@RegisterExtension
	static final TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension("localhost", 1);

	@RegisterExtension
	final CapturedLog log = new CapturedLog("io.membership.net");

	@Test
	@Order(1)
	void testProbeUri() {
		TarantoolStyleNode server = servers.node(1);
		try (SilentUdpPort silent = new SilentUdpPort(0)) {
			server.assertReaches(server);
			assertThat(server.probe(silent.uri())).isEqualTo(new ProbeResult.NoResponse());
			assertThat(server.probe(MemberUri.of("127.0.0.1", server.port()))).isEqualTo(new ProbeResult.NoResponse());
			assertIsRefused(":::");

			assertIsRefused("unix/:/dev/null");
			MemberUri unknownHost = MemberUri.of("unknown-host", 9);
			// Retry, because the DNS lookup may take longer than the ack timeout
			eventually(() -> assertThat(server.probe(unknownHost)).isInstanceOf(ProbeResult.NotSent.class));
			assertIsRefused("-:/");

			assertThat(this.log.events())
				.filteredOn((event) -> event.getFormattedMessage().contains(unknownHost.toString()))
				.singleElement()
				.extracting(ILoggingEvent::getLevel)
				.isEqualTo(Level.WARN);
		}
	}

	private static void assertIsRefused(String uri) {
		assertThatIllegalArgumentException().isThrownBy(() -> servers.node(1).membership().probeUri(uri))
			.withMessageContaining(uri);
	}

}
