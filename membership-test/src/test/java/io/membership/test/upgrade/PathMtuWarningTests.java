package io.membership.test.upgrade;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.EncryptionKey;
import io.membership.test.CapturedLog;
import io.membership.test.Link;
import io.membership.test.VirtualNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.test.TestSeeds.vary;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a published event that exceeds the path MTU causes a warning. The warning
 * must appear even if the peer runs an older release of this library, which neither warns
 * nor backs off.
 */
@Tag("slow")
class PathMtuWarningTests {

	private static final String KEY = EncryptionKey.BASE64 + "A".repeat(43);

	@RegisterExtension
	final CapturedLog log = new CapturedLog("io.membership");

	private final VirtualNetwork network = new VirtualNetwork(vary(40));

	private final List<String> errors = new CopyOnWriteArrayList<>();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void currentMemberWarnsWhicheverEndPublishes(boolean olderPublishes)
			throws IOException, ReflectiveOperationException {
		this.network.links(Link.LAN.withMtu(1280));
		try (ReleasedEngineClassLoader release = new ReleasedEngineClassLoader(
				Path.of("..", "compatibility", "engines", "03-3414fb0.jar"))) {
			VersionIndependentNode older = release.start(this.network.host("older"), "default", "older:3301",
					"AES_256_GCM", KEY, Map.of(), this.errors::add);
			VersionIndependentNode current = new UpgradeTestApplication(this.network.host("current"), "default",
					"older:3301", "AES_256_GCM", KEY, Map.of(), this.errors::add);
			this.network.run(Duration.ofSeconds(5));
			(olderPublishes ? older : current).publish("x".repeat(1260));
			this.network.run(Duration.ofSeconds(15));
			older.stop();
			current.stop();
		}
		assertThat(this.log.messages()).filteredOn((line) -> line.contains("membership.max-packet-size"))
			.singleElement()
			.asString()
			.contains("older:3301");
		assertThat(this.errors).isEmpty();
	}

}
