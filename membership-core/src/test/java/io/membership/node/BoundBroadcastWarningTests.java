package io.membership.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.Seed;
import io.membership.SeedProvider;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link BoundBroadcastWarning}. */
class BoundBroadcastWarningTests {

	private static final MemberUri SELF = MemberUri.parse("192.0.2.1:3301");

	@RegisterExtension
	final CapturedLog log = new CapturedLog(BoundBroadcastWarning.class).onTestThread();

	@Test
	void warnsIfABoundNodeDependsOnBroadcasts() throws UnknownHostException {
		InetAddress bound = InetAddress.getByName(SELF.host());
		BoundBroadcastWarning.check(new SeedSettings(Set.of(SELF), List.of(), 3301), SELF, bound, "Linux");
		assertThat(this.log.warnings()).singleElement()
			.asString()
			.contains("receives no broadcast", "192.0.2.1", "membership.seeds");
	}

	@ParameterizedTest
	@CsvSource({ "0, 192.0.2.1, Linux", "3301, 0.0.0.0, Linux", "3301, 127.0.0.1, Linux",
			"3301, 192.0.2.1, Windows 11" })
	void isSilentIfNoBroadcastIsLost(int port, String address, String operatingSystem) throws UnknownHostException {
		InetAddress bound = InetAddress.getByName(address);
		BoundBroadcastWarning.check(new SeedSettings(Set.of(), List.of(), port), SELF, bound, operatingSystem);
		assertThat(this.log.warnings()).isEmpty();
	}

	@Test
	void isSilentIfTheNodeHasSeeds() throws UnknownHostException {
		InetAddress bound = InetAddress.getByName(SELF.host());
		SeedProvider provider = List::of;
		BoundBroadcastWarning.check(new SeedSettings(Set.of(Seed.parse("other:3301")), List.of(), 3301), SELF, bound,
				"Linux");
		BoundBroadcastWarning.check(new SeedSettings(Set.of(), List.of(List.of(provider)), 3301), SELF, bound, "Linux");
		assertThat(this.log.warnings()).isEmpty();
	}

}
