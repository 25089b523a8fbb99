package io.membership.wire.encryption;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

import io.membership.DropReason;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link AesGcmPacketCipher}.
 */
class AesGcmPacketCipherTests {

	private static final byte[] PLAINTEXT = { 1, 2, 3, 4, 5, 6, 7 };

	private static final MemberUri A = MemberUri.of("a", 3301);

	private static final MemberUri B = MemberUri.of("b", 3301);

	private static final EncryptionKey KEY = key(1);

	private static final EncryptionKey OTHER = key(2);

	private long wallMicros = 1_700_000_000_000_000L;

	private long nanoTime;

	private final PacketCipher sender = cipher(A, "cluster", 1, KEY);

	private final PacketCipher recipient = cipher(B, "cluster", 2, KEY);

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 15, 16, 17, 1428 })
	void everyLengthRoundTrips(int length) {
		byte[] plaintext = new byte[length];
		Arrays.fill(plaintext, (byte) 0x2a);
		byte[] packet = this.sender.encrypt(plaintext, B);
		assertThat(this.sender.capacity(packet.length)).isEqualTo(length);
		assertThat(this.recipient.decrypt(packet, packet.length).plaintext()).isEqualTo(plaintext);
	}

	@Test
	void bytesAfterThePacketAreIgnored() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		assertThat(this.recipient.decrypt(Arrays.copyOf(packet, 1472), packet.length).plaintext()).isEqualTo(PLAINTEXT);
	}

	@Test
	void anyFlippedBitIsDetected() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		for (int bit = 0; bit < packet.length * Byte.SIZE; bit++) {
			byte[] changed = packet.clone();
			changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
			assertThat(dropReasonOf(changed)).as("bit %d", bit).isIn(DropReason.UNDECRYPTABLE, DropReason.MISDIRECTED);
		}
		assertThat(this.recipient.decrypt(packet, packet.length).plaintext()).isEqualTo(PLAINTEXT);
	}

	@Test
	void truncatedPacketIsRejected() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		for (int length = 0; length < packet.length; length++) {
			assertThat(this.recipient.decrypt(packet, length).reason()).isEqualTo(DropReason.UNDECRYPTABLE);
		}
	}

	@Test
	void extendedPacketIsRejected() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		assertThat(dropReasonOf(Arrays.copyOf(packet, packet.length + 1))).isEqualTo(DropReason.UNDECRYPTABLE);
	}

	@Test
	void replayedPacketIsRejected() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		assertThat(dropReasonOf(packet)).isNull();
		assertThat(dropReasonOf(packet)).isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void reorderedPacketIsAcceptedOnce() {
		byte[] first = this.sender.encrypt(PLAINTEXT, B);
		byte[] second = this.sender.encrypt(PLAINTEXT, B);
		assertThat(dropReasonOf(second)).isNull();
		assertThat(dropReasonOf(first)).isNull();
		assertThat(dropReasonOf(first)).isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void packetForAnotherRecipientIsRejected() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, MemberUri.of("c", 3301));
		assertThat(dropReasonOf(packet)).isEqualTo(DropReason.MISDIRECTED);
	}

	/**
	 * The two URIs have the same 16-bit hash in the packet header. The misdirected packet
	 * is therefore detected only when its authentication fails.
	 */
	@Test
	void recipientWithTheSameTagIsDistinguished() {
		PacketCipher twin = cipher(MemberUri.of("Aa", 1), "cluster", 2, KEY);
		byte[] packet = this.sender.encrypt(PLAINTEXT, MemberUri.of("BB", 1));
		assertThat(twin.decrypt(packet, packet.length).reason()).isEqualTo(DropReason.UNDECRYPTABLE);
	}

	@Test
	void packetForAnyRecipientIsAcceptedOnceByEachNode() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, null);
		assertThat(dropReasonOf(packet)).isNull();
		assertThat(dropReasonOf(packet)).isEqualTo(DropReason.REPLAYED);
		assertThat(cipher(MemberUri.of("c", 3301), "cluster", 3, KEY).decrypt(packet, packet.length).plaintext())
			.isEqualTo(PLAINTEXT);
	}

	@Test
	void nodeDecryptsItsOwnPacketToItself() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, A);
		assertThat(this.sender.decrypt(packet, packet.length).plaintext()).isEqualTo(PLAINTEXT);
	}

	@Test
	void packetReflectedToItsSenderIsRejected() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		assertThat(this.sender.decrypt(packet, packet.length).reason()).isEqualTo(DropReason.MISDIRECTED);
	}

	@Test
	void packetFromAnotherClusterIsRejectedButDecrypted() {
		byte[] packet = cipher(A, "other", 1, KEY).encrypt(PLAINTEXT, B);
		DecryptionResult result = this.recipient.decrypt(packet, packet.length);
		assertThat(result.reason()).isEqualTo(DropReason.OTHER_CLUSTER);
		assertThat(result.plaintext()).isEqualTo(PLAINTEXT);
	}

	@Test
	void acceptedClusterNameIsAccepted() {
		PacketCipherContext renamed = new PacketCipherContext("cluster", List.of("other"), () -> B, new Random(2),
				new SenderReplayCache(), () -> this.wallMicros, () -> this.nanoTime);
		byte[] packet = cipher(A, "other", 1, KEY).encrypt(PLAINTEXT, B);
		assertThat(PacketCipher.aes256Gcm(List.of(KEY), renamed).decrypt(packet, packet.length).reason()).isNull();
	}

	@Test
	void anotherClusterWithAnotherKeyIsUndecryptable() {
		assertThat(dropReasonOf(cipher(A, "other", 1, OTHER).encrypt(PLAINTEXT, B)))
			.isEqualTo(DropReason.UNDECRYPTABLE);
	}

	@Test
	void everyKeyOfTheRingDecrypts() {
		PacketCipher both = cipher(B, "cluster", 2, KEY, OTHER);
		assertThat(List.of(key(2), key(1))).allSatisfy((key) -> {
			byte[] packet = cipher(A, "cluster", 3, key).encrypt(PLAINTEXT, B);
			assertThat(both.decrypt(packet, packet.length).plaintext()).isEqualTo(PLAINTEXT);
		});
		assertThat(dropReasonOf(cipher(A, "cluster", 3, OTHER, KEY).encrypt(PLAINTEXT, B)))
			.isEqualTo(DropReason.UNDECRYPTABLE);
		assertThat(dropReasonOf(cipher(A, "cluster", 4, KEY, OTHER).encrypt(PLAINTEXT, B))).isNull();
	}

	@Test
	void replayIsRejectedAfterAKeyRotation() {
		PacketCipherContext context = context(B, "cluster", 2);
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		assertThat(PacketCipher.aes256Gcm(List.of(KEY), context).decrypt(packet, packet.length).reason()).isNull();
		assertThat(PacketCipher.aes256Gcm(List.of(OTHER, KEY), context).decrypt(packet, packet.length).reason())
			.isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void equalMessagesGiveDifferentPackets() {
		Set<String> bodies = new HashSet<>();
		for (int i = 0; i < 100; i++) {
			byte[] packet = this.sender.encrypt(PLAINTEXT, B);
			bodies.add(Arrays.toString(Arrays.copyOfRange(packet, AesGcmPacketCipher.HEADER_BYTES, packet.length)));
		}
		assertThat(bodies).hasSize(100);
	}

	@Test
	void eachProcessHasItsOwnSalt() {
		byte[] one = cipher(A, "cluster", 7, KEY).encrypt(PLAINTEXT, B);
		byte[] other = cipher(A, "cluster", 8, KEY).encrypt(PLAINTEXT, B);
		assertThat(Arrays.copyOfRange(one, 12, 22)).isNotEqualTo(Arrays.copyOfRange(other, 12, 22));
	}

	/**
	 * Two processes that are restored from the same memory snapshot generate the same
	 * random numbers. Their salts must still differ.
	 */
	@Test
	void processesRestoredAtDifferentTimesGetDifferentSalts() {
		byte[] one = cipher(A, "cluster", 7, KEY).encrypt(PLAINTEXT, B);
		this.wallMicros++;
		assertThat(saltOf(cipher(A, "cluster", 7, KEY).encrypt(PLAINTEXT, B))).isNotEqualTo(saltOf(one));
	}

	@Test
	void suspendedProcessResumesWithANewSalt() {
		PacketCipher cipher = cipher(A, "cluster", 7, KEY);
		byte[] before = cipher.encrypt(PLAINTEXT, B);
		this.wallMicros += 3_600_000_000L;
		this.nanoTime += 5_000_000;
		byte[] after = cipher.encrypt(PLAINTEXT, B);
		assertThat(saltOf(after)).isNotEqualTo(saltOf(before));
		assertThat(saltOf(cipher.encrypt(PLAINTEXT, B))).isEqualTo(saltOf(after));
		assertThat(List.of(dropReasonOf(after) == null, dropReasonOf(before) == null)).containsExactly(true, true);
	}

	@Test
	void gradualClockCorrectionKeepsTheSalt() {
		PacketCipher cipher = cipher(A, "cluster", 7, KEY);
		byte[] before = cipher.encrypt(PLAINTEXT, B);
		for (int i = 0; i < 100; i++) {
			this.wallMicros += 10_005_000;
			this.nanoTime += 10_000_000_000L;
			assertThat(saltOf(cipher.encrypt(PLAINTEXT, B))).isEqualTo(saltOf(before));
		}
	}

	@Test
	void renewPicksANewSalt() {
		PacketCipher cipher = cipher(A, "cluster", 7, KEY);
		byte[] before = cipher.encrypt(PLAINTEXT, B);
		cipher.renew();
		assertThat(saltOf(cipher.encrypt(PLAINTEXT, B))).isNotEqualTo(saltOf(before));
	}

	private static byte[] saltOf(byte[] packet) {
		return Arrays.copyOfRange(packet, 12, 22);
	}

	@Test
	void theHeaderIsAsDocumented() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		assertThat(packet).hasSize(28 + PLAINTEXT.length + 16).startsWith(0xc1, 1);
		assertThat(Arrays.copyOfRange(packet, 22, 28)).containsOnly(0);
		assertThat(Arrays.copyOfRange(this.sender.encrypt(PLAINTEXT, B), 22, 28)).containsExactly(0, 0, 0, 0, 0, 1);
	}

	@Test
	void packetsCountAsAuthenticatedUnlikeUnencryptedOnes() {
		assertThat(this.sender.authenticatesPackets()).isTrue();
		assertThat(PacketCipher.none().authenticatesPackets()).isFalse();
	}

	@Test
	void ciphertextDependsOnTheKeyAndNotOnlyOnTheHeader() {
		byte[] packet = this.sender.encrypt(PLAINTEXT, B);
		byte[] withOtherKey = cipher(A, "cluster", 1, OTHER).encrypt(PLAINTEXT, B);
		assertThat(Arrays.copyOfRange(withOtherKey, 12, 28)).as("the salt and the packet number")
			.isEqualTo(Arrays.copyOfRange(packet, 12, 28));
		assertThat(Arrays.copyOfRange(withOtherKey, 28, 28 + PLAINTEXT.length))
			.isNotEqualTo(Arrays.copyOfRange(packet, 28, 28 + PLAINTEXT.length));
	}

	/** Sets the counter, because a test cannot send that many packets. */
	@Test
	void packetNumberBeyond32BitsDoesNotRepeatANonce() throws ReflectiveOperationException {
		Field counter = AesGcmPacketCipher.class.getDeclaredField("nextSequence");
		counter.setAccessible(true);
		counter.setLong(this.sender, 1L << 32);
		assertThat(Arrays.copyOfRange(this.sender.encrypt(PLAINTEXT, B), 22, 28)).containsExactly(0, 1, 0, 0, 0, 0);
	}

	private DropReason dropReasonOf(byte[] packet) {
		return this.recipient.decrypt(packet, packet.length).reason();
	}

	private PacketCipher cipher(MemberUri self, String clusterName, long seed, EncryptionKey... keys) {
		return PacketCipher.aes256Gcm(List.of(keys), context(self, clusterName, seed));
	}

	private PacketCipherContext context(MemberUri self, String clusterName, long seed) {
		return new PacketCipherContext(clusterName, List.of(), () -> self, new Random(seed), new SenderReplayCache(),
				() -> this.wallMicros, () -> this.nanoTime);
	}

	private static EncryptionKey key(int number) {
		byte[] bytes = new byte[EncryptionKey.LENGTH];
		bytes[0] = (byte) number;
		return EncryptionKey.ofBytes(bytes);
	}

}
