package io.membership.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.membership.DropReason;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the edge cases of replay protection: sequence numbers, freshness proofs, and
 * the sender cache.
 */
class ReplayProtectionTests {

	private static final EncryptionKey KEY = EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH]);

	private static final byte[] PLAIN = { 1, 2, 3 };

	private static final MemberUri RECIPIENT = MemberUri.of("recipient", 3301);

	private final ReplayWindow window = new ReplayWindow();

	private long wallMicros = 1_700_000_000_000_000L;

	@Test
	void numberBeyondTheWindowIsRejectedEvenIfItsBitIsFree() {
		this.window.accept(5000);
		assertThat(this.window.isNew(5000 - ReplayWindow.SIZE - 1)).isFalse();
	}

	@Test
	void jumpBeyondTheWindowForgetsTheOldNumbers() {
		this.window.accept(1);
		this.window.accept(ReplayWindow.SIZE + 5);
		assertThat(this.window.isNew(ReplayWindow.SIZE + 1)).isTrue();
	}

	@Test
	void packetIsUnprovenBeforeAnyChallengeResponse() {
		this.window.accept(10);
		assertThat(this.window.isSaidSince(0)).isFalse();
	}

	@Test
	void responseProvesItselfAndLaterPacketsFreshSinceTheChallenge() {
		answer(10, 500);
		assertThat(this.window.isSaidSince(500)).isTrue();
		assertThat(this.window.isSaidSince(501)).isFalse();
		this.window.accept(11);
		assertThat(this.window.isSaidSince(500)).isTrue();
		this.window.accept(9);
		assertThat(this.window.isSaidSince(500)).isFalse();
	}

	@Test
	void overtakenPacketIsProvenByThePreviousResponse() {
		answer(10, 500);
		answer(20, 900);
		this.window.accept(15);
		assertThat(this.window.isSaidSince(500)).isTrue();
		assertThat(this.window.isSaidSince(900)).isFalse();
	}

	@Test
	void leastRecentlyUsedSenderIsEvictedWhenTheCacheIsFull() {
		Senders senders = new Senders();
		Senders.Sender sender = new Senders.Sender(new SecretKeySpec(new byte[32], "AES"), this.window);
		for (int i = 0; i < 16_384; i++) {
			senders.add(id(i), sender);
		}
		assertThat(senders.find(id(0))).isNotNull();
		senders.add(id(-1), sender);
		assertThat(senders.find(id(0))).isNotNull();
		assertThat(senders.find(id(1))).isNull();
	}

	@Test
	void senderIdsAreOrderedByAllTheirParts() {
		assertThat(List.of(new Senders.Id(1, 0, (short) 0), new Senders.Id(0, 1, (short) 0),
				new Senders.Id(0, 0, (short) 1)))
			.allMatch((id) -> id.compareTo(id(0)) > 0);
	}

	@ParameterizedTest
	@CsvSource({ "100000, true", "100001, false" })
	void saltChangesWhenTheClocksDivergeByMoreThanTheTolerance(long micros, boolean isKept) {
		Sealing sealing = sealing();
		byte[] before = saltOf(sealing.seal(PLAIN, null));
		this.wallMicros += micros;
		assertThat(Arrays.equals(saltOf(sealing.seal(PLAIN, null)), before)).isEqualTo(isKept);
	}

	@Test
	void saltKeepsEveryRandomBit() {
		this.wallMicros = 0;
		byte[] random = new byte[10];
		new Random(1).nextBytes(random);
		assertThat(saltOf(sealing().seal(PLAIN, null))).isEqualTo(random);
	}

	@Test
	void packetNumbersUseAllFortyEightBits() throws GeneralSecurityException {
		Sealing recipient = sealing();
		assertThat(recipient.isAuthentic()).isTrue();
		byte[] early = sealing().seal(PLAIN, null);
		byte[] late = renumbered(early, 1L << 32);
		assertThat(recipient.open(late, late.length).plain()).isEqualTo(PLAIN);
		byte[] skipped = renumbered(early, 1);
		assertThat(recipient.open(skipped, skipped.length).reason()).isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void recipientTagIsTheFoldedHashOfItsUri() {
		int hash = RECIPIENT.toString().hashCode();
		assertThat(ByteBuffer.wrap(sealing().seal(PLAIN, RECIPIENT)).getShort(10))
			.isEqualTo((short) (hash ^ (hash >>> 16)));
	}

	/**
	 * Builds the packet that the same sender would send with another sequence number.
	 */
	private static byte[] renumbered(byte[] original, long number) throws GeneralSecurityException {
		byte[] nonce = ByteBuffer.allocate(12).putLong(4, number).array();
		byte[] packet = original.clone();
		System.arraycopy(nonce, 6, packet, 22, 6);
		byte[] key = Hkdf.derive(KEY.toMasterKey(), saltOf(packet),
				"membership datagram 1".getBytes(StandardCharsets.US_ASCII));
		Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
		cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
		cipher.updateAAD(packet, 0, AesGcmSealing.HEADER);
		cipher.doFinal(PLAIN, 0, PLAIN.length, packet, AesGcmSealing.HEADER);
		return packet;
	}

	private void answer(long number, long askedNanos) {
		this.window.accept(number);
		this.window.answers(askedNanos);
	}

	private static Senders.Id id(long salt) {
		return new Senders.Id(0, salt, (short) 0);
	}

	private static byte[] saltOf(byte[] packet) {
		return Arrays.copyOfRange(packet, 12, 22);
	}

	private Sealing sealing() {
		return Sealing.aes256Gcm(List.of(KEY), new SealingContext("default", List.of(), () -> RECIPIENT, new Random(1),
				new Senders(), () -> this.wallMicros, () -> 0));
	}

}
