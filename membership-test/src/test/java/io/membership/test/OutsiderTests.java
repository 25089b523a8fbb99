package io.membership.test;

import java.time.Duration;
import java.util.Random;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MemberStatus;
import io.membership.MembershipCipher;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests undecryptable packets that a non-member sends from the address of a dead member.
 */
class OutsiderTests {

	private static final int SIZE = 5;

	private static final int GONE = 5;

	private static final Duration FORGET_AFTER = Duration.ofMinutes(5);

	@Test
	void junkFromADeadMembersAddressIsIgnoredWithAuthenticatedEncryption() {
		SimulatedMesh mesh = meshWithADeadMember(MembershipCipher.AES_256_GCM);
		for (int second = 0; second < FORGET_AFTER.toSeconds() + 60; second++) {
			sendJunk(mesh, second);
			mesh.run(Duration.ofSeconds(1));
			assertThat(mesh.views().status(1, GONE)).as("after %d s in %s", second, mesh).isIn(MemberStatus.DEAD, null);
		}
		assertThat(mesh.views().status(1, GONE)).as(mesh.toString()).isNull();
	}

	@Test
	void junkMarksTheMemberNonDecryptableWithoutAuthentication() {
		SimulatedMesh mesh = meshWithADeadMember(MembershipCipher.AES_256_CBC);
		sendJunk(mesh, 1);
		mesh.run(Duration.ofSeconds(1));
		assertThat(mesh.views().status(1, GONE)).as(mesh.toString()).isEqualTo(MemberStatus.NON_DECRYPTABLE);
	}

	private static SimulatedMesh meshWithADeadMember(MembershipCipher cipher) {
		SimulatedMesh mesh = SimulatedMesh.builder()
			.size(SIZE)
			.seed(11)
			.options(MembershipOptions.builder().forgetAfter(FORGET_AFTER).build())
			.encryption(Encryption.of(cipher, EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH])))
			.build();
		mesh.startJoined().run(Duration.ofSeconds(10));
		mesh.crash(GONE).run(Duration.ofSeconds(20));
		assertThat(mesh.views().status(1, GONE)).as(mesh.toString()).isEqualTo(MemberStatus.DEAD);
		return mesh;
	}

	private static void sendJunk(SimulatedMesh mesh, int seed) {
		byte[] junk = new byte[64];
		new Random(seed).nextBytes(junk);
		for (int member = 1; member < GONE; member++) {
			mesh.inject(GONE, member, junk);
		}
	}

}
