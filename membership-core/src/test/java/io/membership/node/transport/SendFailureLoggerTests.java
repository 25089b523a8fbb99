package io.membership.node.transport;

import io.membership.Membership;
import io.membership.ProbeResult;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link SendFailureLogger}. */
class SendFailureLoggerTests {

	@RegisterExtension
	final CapturedLog log = new CapturedLog(SendFailureLogger.class);

	/** A socket that is bound to an IPv4 address cannot send to an IPv6 address. */
	@Test
	void warnsOnceWithTheErrorAndTheIpVersion() {
		try (Membership node = Membership.builder()
			.bindAddress("127.0.0.1")
			.advertisedHost("127.0.0.1")
			.port(0)
			.start()) {
			assertThat(node.probeUri("[::1]:1").join()).isInstanceOf(ProbeResult.NotSent.class);
			node.probeUri("[::1]:2").join();
		}
		assertThat(this.log.events()).singleElement()
			.asString()
			.contains("cannot send packets to [::1]:1", "that IPv6 address", "membership.advertise.host");
	}

}
