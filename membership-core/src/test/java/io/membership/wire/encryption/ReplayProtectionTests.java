package io.membership.wire.encryption;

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

	private static final byte[] PLAINTEXT = { 1, 2, 3 };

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
		assertThat(this.window.wasSentSince(0)).isFalse();
	}

	@Test
	void responseProvesItselfAndLaterPacketsFreshSinceTheChallenge() {
		respond(10, 500);
		assertThat(this.window.wasSentSince(500)).isTrue();
		assertThat(this.window.wasSentSince(501)).isFalse();
		this.window.accept(11);
		assertThat(this.window.wasSentSince(500)).isTrue();
		this.window.accept(9);
		assertThat(this.window.wasSentSince(500)).isFalse();
	}

	@Test
	void overtakenPacketIsProvenByThePreviousResponse() {
		respond(10, 500);
		respond(20, 900);
		this.window.accept(15);
		assertThat(this.window.wasSentSince(500)).isTrue();
		assertThat(this.window.wasSentSince(900)).isFalse();
	}

	@Test
	void leastRecentlyUsedSenderIsEvictedWhenTheCacheIsFull() {
		SenderReplayCache senders = new SenderReplayCache();
		SenderReplayCache.SenderState sender = new SenderReplayCache.SenderState(new SecretKeySpec(new byte[32], "AES"),
				this.window);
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
		assertThat(List.of(new SenderReplayCache.Id(1, 0, (short) 0), new SenderReplayCache.Id(0, 1, (short) 0),
				new SenderReplayCache.Id(0, 0, (short) 1)))
			.allMatch((id) -> id.compareTo(id(0)) > 0);
	}

	@ParameterizedTest
	@CsvSource({ "100000, true", "100001, false" })
	void saltChangesWhenTheClocksDivergeByMoreThanTheTolerance(long micros, boolean isKept) {
		PacketCipher packetCipher = packetCipher();
		byte[] before = saltOf(packetCipher.encrypt(PLAINTEXT, null));
		this.wallMicros += micros;
		assertThat(Arrays.equals(saltOf(packetCipher.encrypt(PLAINTEXT, null)), before)).isEqualTo(isKept);
	}

	@Test
	void saltKeepsEveryRandomBit() {
		this.wallMicros = 0;
		byte[] random = new byte[10];
		new Random(1).nextBytes(random);
		assertThat(saltOf(packetCipher().encrypt(PLAINTEXT, null))).isEqualTo(random);
	}

	@Test
	void packetNumbersUseAllFortyEightBits() throws GeneralSecurityException {
		PacketCipher recipient = packetCipher();
		assertThat(recipient.authenticatesPackets()).isTrue();
		byte[] early = packetCipher().encrypt(PLAINTEXT, null);
		byte[] late = renumbered(early, 1L << 32);
		assertThat(recipient.decrypt(late, late.length).plaintext()).isEqualTo(PLAINTEXT);
		byte[] skipped = renumbered(early, 1);
		assertThat(recipient.decrypt(skipped, skipped.length).reason()).isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void recipientTagIsTheFoldedHashOfItsUri() {
		int hash = RECIPIENT.toString().hashCode();
		assertThat(ByteBuffer.wrap(packetCipher().encrypt(PLAINTEXT, RECIPIENT)).getShort(10))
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
		cipher.updateAAD(packet, 0, AesGcmPacketCipher.HEADER_BYTES);
		cipher.doFinal(PLAINTEXT, 0, PLAINTEXT.length, packet, AesGcmPacketCipher.HEADER_BYTES);
		return packet;
	}

	private void respond(long number, long challengedNanos) {
		this.window.accept(number);
		this.window.onChallengeResponse(challengedNanos);
	}

	private static SenderReplayCache.Id id(long salt) {
		return new SenderReplayCache.Id(0, salt, (short) 0);
	}

	private static byte[] saltOf(byte[] packet) {
		return Arrays.copyOfRange(packet, 12, 22);
	}

	private PacketCipher packetCipher() {
		return PacketCipher.aes256Gcm(List.of(KEY), new PacketCipherContext("default", List.of(), () -> RECIPIENT,
				new Random(1), new SenderReplayCache(), () -> this.wallMicros, () -> 0));
	}

}
