package io.membership.net;

import java.net.InetAddress;
import java.net.UnknownHostException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link IpLiterals}.
 */
class IpLiteralsTests {

	@ParameterizedTest
	@ValueSource(strings = { "1.2.3.4", "255.255.255.255", "0.0.0.0", "[::1]", "[fe80::1%eth0]" })
	void ipLiteralIsRecognized(String host) {
		assertThat(IpLiterals.isLiteral(host)).isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "host", "1.2.3", "1.2.3.4.5", "256.1.1.1", "1.2.3.4.", "01.2.3.4", "1.2.3.x", "127.1" })
	void otherHostIsNotALiteral(String host) {
		assertThat(IpLiterals.isLiteral(host)).isFalse();
		assertThat(IpLiterals.parse(host)).isNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "10.0.0.9", "[::7]" })
	void literalIsParsedWithoutALookup(String host) throws UnknownHostException {
		assertThat(IpLiterals.parse(host)).isEqualTo(InetAddress.getByName(host));
	}

	@Test
	void literalWithAnUnknownScopeIsNotParsed() {
		assertThat(IpLiterals.parse("[fe80::1%nowhere]")).isNull();
	}

}
