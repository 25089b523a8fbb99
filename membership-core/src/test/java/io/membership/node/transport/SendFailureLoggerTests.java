package io.membership.node.transport;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.Membership;
import io.membership.ProbeResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link SendFailureLogger}. */
class SendFailureLoggerTests {

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger(SendFailureLogger.class);

	@BeforeEach
	void captureLog() {
		this.log.start();
		this.logger.addAppender(this.log);
	}

	@AfterEach
	void restoreLog() {
		this.logger.detachAppender(this.log);
	}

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
		assertThat(this.log.list).singleElement()
			.asString()
			.contains("cannot send packets to [::1]:1", "that IPv6 address", "membership.advertise.host");
	}

}
