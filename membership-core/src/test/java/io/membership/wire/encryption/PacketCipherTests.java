package io.membership.wire.encryption;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

import io.membership.DropReason;
import io.membership.EncryptionKey;
import io.membership.wire.PacketCodec;
import io.membership.wire.PacketDecodeResult;
import io.membership.wire.TestPackets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the CBC and the unencrypted implementations of {@link PacketCipher}.
 */
class PacketCipherTests {

	private final PacketCipher cipher = PacketCipher.aes256Cbc(EncryptionKey.of("secret"));

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 15, 16, 17, 127, 128, 1455, 1456, 1471 })
	void everyLengthRoundTrips(int length) {
		byte[] plaintext = new byte[length];
		Arrays.fill(plaintext, (byte) 0x2a);

		byte[] packet = encrypt(plaintext);

		assertThat(packet).hasSize((length / 16 + 1) * 16);
		assertThat(decrypt(packet, packet.length)).isEqualTo(plaintext);
	}

	@ParameterizedTest
	@CsvSource({ "1472, 1471", "1471, 1455", "1456, 1455", "1455, 1439", "32, 31", "31, 15", "16, 15", "15, -1" })
	void capacityIsTheLongestMessageThatFits(int maxPacketSize, int capacity) {
		assertThat(this.cipher.capacity(maxPacketSize)).isEqualTo(capacity);
		assertThat(encrypt(new byte[Math.max(capacity, 0)]).length <= maxPacketSize).isEqualTo(capacity >= 0);
		assertThat(encrypt(new byte[capacity + 1]).length).isGreaterThan(maxPacketSize);
	}

	@Test
	void equalMessagesGiveEqualPackets() {
		byte[] plaintext = "message".getBytes(StandardCharsets.UTF_8);

		assertThat(encrypt(plaintext)).isEqualTo(encrypt(plaintext));
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 15, 17, 31 })
	void partialBlockIsRejected(int length) {
		assertThat(decrypt(new byte[48], length)).isNull();
	}

	@Test
	void missingOrExtraBlockIsRejected() {
		byte[] packet = encrypt(new byte[20]);

		assertThat(decrypt(packet, 16)).isNull();
		assertThat(decrypt(Arrays.copyOf(packet, 48), 48)).isNull();
	}

	@Test
	void packetWithAnotherKeyIsRejected() {
		byte[] packet = PacketCipher.aes256Cbc(EncryptionKey.of("other")).encrypt(new byte[20], null);

		assertThat(decrypt(packet, packet.length)).isNull();
	}

	@Test
	void failureDoesNotCorruptTheNextPacket() {
		byte[] packet = encrypt(new byte[] { 1, 2, 3 });

		assertThat(decrypt(new byte[64], 64)).isNull();

		assertThat(decrypt(packet, packet.length)).containsExactly(1, 2, 3);
	}

	@Test
	void bytesAfterThePacketAreIgnored() {
		byte[] packet = encrypt(new byte[] { 1, 2, 3 });

		assertThat(decrypt(Arrays.copyOf(packet, 1472), packet.length)).containsExactly(1, 2, 3);
		assertThat(PacketCipher.none().decrypt(new byte[] { 1, 2, 3 }, 2).plaintext()).containsExactly(1, 2);
	}

	@Test
	void noneChangesNothing() {
		assertThat(PacketCipher.none().encrypt(new byte[] { 1, 2 }, null)).containsExactly(1, 2);
		assertThat(PacketCipher.none().capacity(1472)).isEqualTo(1472);
	}

	@Test
	void plaintextPacketIsUndecryptableForANodeWithAKey() {
		byte[] packet = HexFormat.of().parseHex("94a3613a31a5504c454156c090");

		assertThat(new PacketCodec(this.cipher).decode(packet, packet.length))
			.isEqualTo(new PacketDecodeResult.Dropped(DropReason.UNDECRYPTABLE));
	}

	@Test
	void encryptedPacketIsDroppedByANodeWithoutAKey() {
		byte[] packet = encrypt(
				TestPackets.pack(TestPackets.array(TestPackets.SENDER, "LEAVE", null, TestPackets.array())));

		assertThat(TestPackets.decode(packet)).isInstanceOf(PacketDecodeResult.Dropped.class);
	}

	private byte[] encrypt(byte[] plaintext) {
		return this.cipher.encrypt(plaintext, null);
	}

	private byte @Nullable [] decrypt(byte[] packet, int length) {
		DecryptionResult result = this.cipher.decrypt(packet, length);
		assertThat(result.reason()).isEqualTo((result.plaintext() != null) ? null : DropReason.UNDECRYPTABLE);
		return result.plaintext();
	}

}
