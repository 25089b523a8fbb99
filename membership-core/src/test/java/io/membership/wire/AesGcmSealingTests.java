package io.membership.wire;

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
 * Tests for {@link AesGcmSealing}.
 */
class AesGcmSealingTests {

	private static final byte[] PLAIN = { 1, 2, 3, 4, 5, 6, 7 };

	private static final MemberUri A = MemberUri.of("a", 3301);

	private static final MemberUri B = MemberUri.of("b", 3301);

	private static final EncryptionKey KEY = key(1);

	private static final EncryptionKey OTHER = key(2);

	private long wallMicros = 1_700_000_000_000_000L;

	private long nanoTime;

	private final Sealing sender = sealing(A, "cluster", 1, KEY);

	private final Sealing recipient = sealing(B, "cluster", 2, KEY);

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 15, 16, 17, 1428 })
	void everyLengthRoundTrips(int length) {
		byte[] plain = new byte[length];
		Arrays.fill(plain, (byte) 0x2a);
		byte[] datagram = this.sender.seal(plain, B);
		assertThat(this.sender.capacity(datagram.length)).isEqualTo(length);
		assertThat(this.recipient.open(datagram, datagram.length).plain()).isEqualTo(plain);
	}

	@Test
	void bytesAfterThePacketAreIgnored() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		assertThat(this.recipient.open(Arrays.copyOf(datagram, 1472), datagram.length).plain()).isEqualTo(PLAIN);
	}

	@Test
	void anyFlippedBitIsDetected() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		for (int bit = 0; bit < datagram.length * Byte.SIZE; bit++) {
			byte[] changed = datagram.clone();
			changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
			assertThat(open(changed)).as("bit %d", bit).isIn(DropReason.UNDECRYPTABLE, DropReason.MISDIRECTED);
		}
		assertThat(this.recipient.open(datagram, datagram.length).plain()).isEqualTo(PLAIN);
	}

	@Test
	void truncatedPacketIsRejected() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		for (int length = 0; length < datagram.length; length++) {
			assertThat(this.recipient.open(datagram, length).reason()).isEqualTo(DropReason.UNDECRYPTABLE);
		}
	}

	@Test
	void extendedPacketIsRejected() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		assertThat(open(Arrays.copyOf(datagram, datagram.length + 1))).isEqualTo(DropReason.UNDECRYPTABLE);
	}

	@Test
	void replayedPacketIsRejected() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		assertThat(open(datagram)).isNull();
		assertThat(open(datagram)).isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void reorderedPacketIsAcceptedOnce() {
		byte[] first = this.sender.seal(PLAIN, B);
		byte[] second = this.sender.seal(PLAIN, B);
		assertThat(open(second)).isNull();
		assertThat(open(first)).isNull();
		assertThat(open(first)).isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void packetForAnotherRecipientIsRejected() {
		byte[] datagram = this.sender.seal(PLAIN, MemberUri.of("c", 3301));
		assertThat(open(datagram)).isEqualTo(DropReason.MISDIRECTED);
	}

	/** The two URIs have the same tag, so only authentication distinguishes them. */
	@Test
	void recipientWithTheSameTagIsDistinguished() {
		Sealing twin = sealing(MemberUri.of("Aa", 1), "cluster", 2, KEY);
		byte[] datagram = this.sender.seal(PLAIN, MemberUri.of("BB", 1));
		assertThat(twin.open(datagram, datagram.length).reason()).isEqualTo(DropReason.UNDECRYPTABLE);
	}

	@Test
	void packetForAnyRecipientIsAcceptedOnceByEachNode() {
		byte[] datagram = this.sender.seal(PLAIN, null);
		assertThat(open(datagram)).isNull();
		assertThat(open(datagram)).isEqualTo(DropReason.REPLAYED);
		assertThat(sealing(MemberUri.of("c", 3301), "cluster", 3, KEY).open(datagram, datagram.length).plain())
			.isEqualTo(PLAIN);
	}

	@Test
	void nodeDecryptsItsOwnPacketToItself() {
		byte[] datagram = this.sender.seal(PLAIN, A);
		assertThat(this.sender.open(datagram, datagram.length).plain()).isEqualTo(PLAIN);
	}

	@Test
	void packetReflectedToItsSenderIsRejected() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		assertThat(this.sender.open(datagram, datagram.length).reason()).isEqualTo(DropReason.MISDIRECTED);
	}

	@Test
	void packetFromAnotherClusterIsRejectedButDecrypted() {
		byte[] datagram = sealing(A, "other", 1, KEY).seal(PLAIN, B);
		Opened opened = this.recipient.open(datagram, datagram.length);
		assertThat(opened.reason()).isEqualTo(DropReason.OTHER_CLUSTER);
		assertThat(opened.plain()).isEqualTo(PLAIN);
	}

	@Test
	void acceptedClusterNameIsAccepted() {
		SealingContext renamed = new SealingContext("cluster", List.of("other"), () -> B, new Random(2), new Senders(),
				() -> this.wallMicros, () -> this.nanoTime);
		byte[] datagram = sealing(A, "other", 1, KEY).seal(PLAIN, B);
		assertThat(Sealing.aes256Gcm(List.of(KEY), renamed).open(datagram, datagram.length).reason()).isNull();
	}

	@Test
	void anotherClusterWithAnotherKeyIsUndecryptable() {
		assertThat(open(sealing(A, "other", 1, OTHER).seal(PLAIN, B))).isEqualTo(DropReason.UNDECRYPTABLE);
	}

	@Test
	void everyKeyOfTheRingDecrypts() {
		Sealing both = sealing(B, "cluster", 2, KEY, OTHER);
		assertThat(List.of(key(2), key(1))).allSatisfy((key) -> {
			byte[] datagram = sealing(A, "cluster", 3, key).seal(PLAIN, B);
			assertThat(both.open(datagram, datagram.length).plain()).isEqualTo(PLAIN);
		});
		assertThat(open(sealing(A, "cluster", 3, OTHER, KEY).seal(PLAIN, B))).isEqualTo(DropReason.UNDECRYPTABLE);
		assertThat(open(sealing(A, "cluster", 4, KEY, OTHER).seal(PLAIN, B))).isNull();
	}

	@Test
	void replayIsRejectedAfterAKeyRotation() {
		SealingContext context = context(B, "cluster", 2);
		byte[] datagram = this.sender.seal(PLAIN, B);
		assertThat(Sealing.aes256Gcm(List.of(KEY), context).open(datagram, datagram.length).reason()).isNull();
		assertThat(Sealing.aes256Gcm(List.of(OTHER, KEY), context).open(datagram, datagram.length).reason())
			.isEqualTo(DropReason.REPLAYED);
	}

	@Test
	void equalMessagesGiveDifferentPackets() {
		Set<String> bodies = new HashSet<>();
		for (int i = 0; i < 100; i++) {
			byte[] datagram = this.sender.seal(PLAIN, B);
			bodies.add(Arrays.toString(Arrays.copyOfRange(datagram, AesGcmSealing.HEADER, datagram.length)));
		}
		assertThat(bodies).hasSize(100);
	}

	@Test
	void eachProcessHasItsOwnSalt() {
		byte[] one = sealing(A, "cluster", 7, KEY).seal(PLAIN, B);
		byte[] other = sealing(A, "cluster", 8, KEY).seal(PLAIN, B);
		assertThat(Arrays.copyOfRange(one, 12, 22)).isNotEqualTo(Arrays.copyOfRange(other, 12, 22));
	}

	/** A memory snapshot includes the state of the random number generator. */
	@Test
	void processesRestoredAtDifferentTimesGetDifferentSalts() {
		byte[] one = sealing(A, "cluster", 7, KEY).seal(PLAIN, B);
		this.wallMicros++;
		assertThat(saltOf(sealing(A, "cluster", 7, KEY).seal(PLAIN, B))).isNotEqualTo(saltOf(one));
	}

	@Test
	void suspendedProcessResumesWithANewSalt() {
		Sealing sealing = sealing(A, "cluster", 7, KEY);
		byte[] before = sealing.seal(PLAIN, B);
		this.wallMicros += 3_600_000_000L;
		this.nanoTime += 5_000_000;
		byte[] after = sealing.seal(PLAIN, B);
		assertThat(saltOf(after)).isNotEqualTo(saltOf(before));
		assertThat(saltOf(sealing.seal(PLAIN, B))).isEqualTo(saltOf(after));
		assertThat(List.of(open(after) == null, open(before) == null)).containsExactly(true, true);
	}

	@Test
	void gradualClockCorrectionKeepsTheSalt() {
		Sealing sealing = sealing(A, "cluster", 7, KEY);
		byte[] before = sealing.seal(PLAIN, B);
		for (int i = 0; i < 100; i++) {
			this.wallMicros += 10_005_000;
			this.nanoTime += 10_000_000_000L;
			assertThat(saltOf(sealing.seal(PLAIN, B))).isEqualTo(saltOf(before));
		}
	}

	@Test
	void renewPicksANewSalt() {
		Sealing sealing = sealing(A, "cluster", 7, KEY);
		byte[] before = sealing.seal(PLAIN, B);
		sealing.renew();
		assertThat(saltOf(sealing.seal(PLAIN, B))).isNotEqualTo(saltOf(before));
	}

	private static byte[] saltOf(byte[] datagram) {
		return Arrays.copyOfRange(datagram, 12, 22);
	}

	@Test
	void theHeaderIsAsDocumented() {
		byte[] datagram = this.sender.seal(PLAIN, B);
		assertThat(datagram).hasSize(28 + PLAIN.length + 16).startsWith(0xc1, 1);
		assertThat(Arrays.copyOfRange(datagram, 22, 28)).containsOnly(0);
		assertThat(Arrays.copyOfRange(this.sender.seal(PLAIN, B), 22, 28)).containsExactly(0, 0, 0, 0, 0, 1);
	}

	private DropReason open(byte[] datagram) {
		return this.recipient.open(datagram, datagram.length).reason();
	}

	private Sealing sealing(MemberUri self, String clusterName, long seed, EncryptionKey... keys) {
		return Sealing.aes256Gcm(List.of(keys), context(self, clusterName, seed));
	}

	private SealingContext context(MemberUri self, String clusterName, long seed) {
		return new SealingContext(clusterName, List.of(), () -> self, new Random(seed), new Senders(),
				() -> this.wallMicros, () -> this.nanoTime);
	}

	private static EncryptionKey key(int number) {
		byte[] bytes = new byte[EncryptionKey.LENGTH];
		bytes[0] = (byte) number;
		return EncryptionKey.ofBytes(bytes);
	}

}
