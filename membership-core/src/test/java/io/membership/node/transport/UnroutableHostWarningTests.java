package io.membership.node.transport;

import java.net.InetAddress;

import io.membership.MemberUri;
import io.membership.net.IpLiterals;
import io.membership.net.Platform;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class UnroutableHostWarningTests {

	private static final InetAddress OWN = IpLiterals.parse("192.0.2.1");

	@RegisterExtension
	final CapturedLog log = new CapturedLog(UnroutableHostWarning.class);

	private final UnroutableHostWarning warning = new UnroutableHostWarning(Platform.REAL::isRoutable,
			(address) -> address.isLoopbackAddress() || address.equals(OWN));

	@ParameterizedTest
	@ValueSource(strings = { "0.0.0.0:3301", "[::]:3301" })
	void wildcardAddressIsReportedOnceAtTheStart(String self) {
		this.warning.onStart(MemberUri.parse(self));
		assertThat(this.log.messages()).singleElement().asString().contains("Set membership.advertise.host");
		receive(self, "192.0.2.2:3301", "192.0.2.2");
		assertThat(this.log.messages()).hasSize(1);
	}

	@ParameterizedTest
	@CsvSource({ "localhost:3301, 192.0.2.2:3301", "127.0.0.1:3301, 192.0.2.2:3301", "[::1]:3301, app2:3301" })
	void loopbackHostIsReportedOnceWhenAMemberIsOnAnotherHost(String self, String sender) {
		this.warning.onStart(MemberUri.parse(self));
		assertThat(this.log.messages()).isEmpty();
		receive(self, sender, "192.0.2.2");
		receive(self, sender, "192.0.2.2");
		assertThat(this.log.messages()).singleElement().asString().contains(sender, "Set membership.advertise.host");
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource({ "a routable host, app1:3301, 192.0.2.2:3301, 192.0.2.2",
			"a member on loopback, localhost:3301, localhost:3302, 127.0.0.1",
			"a member at an address of this host, localhost:3301, 192.0.2.1:3302, 192.0.2.1",
			"a container with a mapped port, localhost:3301, localhost:3302, 172.17.0.1",
			"the host of this container, localhost:3301, 192.0.2.9:3302, 172.17.0.1" })
	void clusterThatWorksIsNotReported(String description, String self, String sender, String source) {
		receive(self, sender, source);
		assertThat(this.log.messages()).as(description).isEmpty();
	}

	private void receive(String self, String sender, String source) {
		this.warning.onMessage(MemberUri.parse(self), MemberUri.parse(sender), IpLiterals.parse(source));
	}

}
