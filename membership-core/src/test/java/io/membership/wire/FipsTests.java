package io.membership.wire;

import java.security.Security;
import java.time.Duration;

import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;
import org.bouncycastle.crypto.CryptoServicesRegistrar;
import org.bouncycastle.jcajce.provider.BouncyCastleFipsProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a process whose only crypto provider is a FIPS provider in approved-only mode.
 */
@Tag("slow")
class FipsTests {

	@Test
	void fipsNodeJoinsAnEncryptedCluster() throws Exception {
		try (Membership node = FipsNode.builder().payload("approved", false).start();
				ChildProcess fipsProcess = JavaCommand.of(FipsNode.class, node.myself().uri())
					.withOptions("-Dorg.bouncycastle.fips.approved_only=true")
					.start((line) -> System.out.println(line))) {
			await().atMost(Duration.ofMinutes(1))
				.untilAsserted(() -> assertThat(node.members().values())
					.anySatisfy((member) -> assertThat(member.payload()).containsEntry("approved", true)));
		}
	}

	static final class FipsNode {

		private FipsNode() {
		}

		static MembershipBuilder builder() {
			return Membership.builder()
				.bindAddress("127.0.0.1")
				.port(0)
				.encryptionKey("base64:dGhlIGtleSBvZiBhIG1lc2ggaW4gb3VyIHRlc3RzISE=");
		}

		public static void main(String[] arguments) throws Exception {
			Security.insertProviderAt(new BouncyCastleFipsProvider(), 1);
			Security.removeProvider("SunJCE");
			try (Membership node = builder().seeds(arguments).start()) {
				await().atMost(Duration.ofMinutes(1))
					.until(() -> node.member(arguments[0]).filter((seed) -> !seed.payload().isEmpty()).isPresent());
				node.setPayload("approved", CryptoServicesRegistrar.isInApprovedOnlyMode());
				System.in.readAllBytes();
			}
		}

	}

}
