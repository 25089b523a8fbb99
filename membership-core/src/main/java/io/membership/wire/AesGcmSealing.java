package io.membership.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.membership.DropReason;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and authenticates packets with AES-256-GCM (NIST SP 800-38D). A packet is
 * bound to one cluster and one recipient, and is accepted only once. The layout, with
 * offsets and lengths in bytes: <pre class="code">
 *  0  0xC1, which is never the first byte of a MessagePack value
 *  1  version 1
 *  2  key fingerprint (4)
 *  6  cluster name tag (4)
 * 10  recipient tag, 0 for any recipient (2)
 * 12  salt of the sending process (10)
 * 22  sequence number (6)
 * 28  ciphertext, then the authentication tag (16)
 * </pre>
 * <p>
 * The whole header and the recipient's URI are authenticated. Each process derives its
 * own key from the shared key and its salt, and uses the sequence number as the nonce.
 * Random nonces under one shared key would be safe for only 2<sup>32</sup> packets (SP
 * 800-38D §8.3).
 * <p>
 * A process that is restored from a memory snapshot would reuse nonces. This class
 * therefore picks a new salt when the wall clock jumps relative to the monotonic clock,
 * and on {@link #renew()}. Each salt is mixed with the current time, because the state of
 * the random number generator is restored too.
 */
final class AesGcmSealing implements Sealing {

	static final int HEADER = 28;

	static final int TAG = 16;

	private static final byte MAGIC = (byte) 0xc1;

	private static final byte VERSION = 1;

	private static final int SALT_AT = 12;

	private static final int SALT = 10;

	private static final int NUMBER_AT = 22;

	private static final int NONCE = 12;

	private static final int ANYBODY = 0;

	private static final long TOLERANCE_MICROS = 100_000;

	private static final byte[] PURPOSE = "membership datagram 1".getBytes(StandardCharsets.US_ASCII);

	/** The master keys by their fingerprints. */
	private final Map<Integer, byte[]> keys = new HashMap<>();

	private final int ownKeyId;

	private final int cluster;

	private final Set<Long> clusters;

	private final SealingContext context;

	private final byte[] salt = new byte[SALT];

	private SecretKeySpec ownKey;

	/** The readings of the two clocks at the last packet. */
	private long lastMicros;

	private long lastNanos;

	private final Cipher encryption = newCipher();

	private final Cipher decryption = newCipher();

	private long number;

	/**
	 * Creates a cipher with a new salt.
	 * @param keys the keys, at least one; the first encrypts, and all decrypt
	 */
	AesGcmSealing(List<EncryptionKey> keys, SealingContext context) {
		keys.forEach((key) -> this.keys.putIfAbsent(id(key), key.toMasterKey()));
		this.ownKeyId = id(keys.get(0));
		this.context = context;
		this.cluster = (int) context.cluster();
		this.clusters = context.clusters();
		this.ownKey = beginAnew();
	}

	@Override
	public void renew() {
		this.ownKey = beginAnew();
	}

	/** Picks a new salt, resets the sequence number, and returns the derived key. */
	private SecretKeySpec beginAnew() {
		this.context.random().nextBytes(this.salt);
		ByteBuffer bits = ByteBuffer.wrap(this.salt);
		bits.putLong(0, bits.getLong(0) ^ this.context.wallMicros().getAsLong());
		this.number = 0;
		readClocks();
		return processKey(Objects.requireNonNull(this.keys.get(this.ownKeyId)), this.salt);
	}

	/**
	 * Reads both clocks, and returns how many microseconds they have drifted apart since
	 * the last reading.
	 */
	private long readClocks() {
		long micros = this.context.wallMicros().getAsLong();
		long nanos = this.context.nanoTime().getAsLong();
		long apart = micros - this.lastMicros - TimeUnit.NANOSECONDS.toMicros(nanos - this.lastNanos);
		this.lastMicros = micros;
		this.lastNanos = nanos;
		return apart;
	}

	/**
	 * Picks a new salt after a clock jump. Gradual corrections stay within the tolerance.
	 */
	private void checkClocks() {
		if (Math.abs(readClocks()) > TOLERANCE_MICROS) {
			renew();
		}
	}

	private static int id(EncryptionKey key) {
		return Integer.parseUnsignedInt(key.fingerprint(), 16);
	}

	private static SecretKeySpec processKey(byte[] masterKey, byte[] salt) {
		return new SecretKeySpec(Hkdf.derive(masterKey, salt, PURPOSE), "AES");
	}

	@Override
	public byte[] seal(byte[] plain, @Nullable MemberUri recipient) {
		checkClocks();
		byte[] datagram = new byte[HEADER + plain.length + TAG];
		byte[] name = nameOf(recipient);
		ByteBuffer.wrap(datagram)
			.put(MAGIC)
			.put(VERSION)
			.putInt(this.ownKeyId)
			.putInt(this.cluster)
			.putShort((short) tagOf(name))
			.put(this.salt)
			.putShort((short) (this.number >>> Integer.SIZE))
			.putInt((int) this.number);
		this.number++;
		try {
			start(this.encryption, Cipher.ENCRYPT_MODE, this.ownKey, datagram, name);
			this.encryption.doFinal(plain, 0, plain.length, datagram, HEADER);
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("AES-GCM encryption failed unexpectedly", ex);
		}
		return datagram;
	}

	@Override
	public Opened open(byte[] datagram, int length) {
		ByteBuffer header = ByteBuffer.wrap(datagram);
		if (length < HEADER + TAG || header.get() != MAGIC || header.get() != VERSION) {
			return Opened.dropped(DropReason.UNDECRYPTABLE);
		}
		int keyId = header.getInt();
		byte[] masterKey = this.keys.get(keyId);
		if (masterKey == null) {
			return Opened.dropped(DropReason.UNDECRYPTABLE);
		}
		long tag = Integer.toUnsignedLong(header.getInt());
		boolean ours = this.clusters.contains(tag);
		int recipientTag = Short.toUnsignedInt(header.getShort());
		byte[] name = nameOf((recipientTag != ANYBODY) ? this.context.self().get() : null);
		if (ours && recipientTag != tagOf(name)) {
			return Opened.dropped(DropReason.MISDIRECTED);
		}
		Senders.Id id = new Senders.Id(keyId, header.getLong(), header.getShort());
		long numbered = ((long) Short.toUnsignedInt(header.getShort()) << Integer.SIZE)
				| Integer.toUnsignedLong(header.getInt());
		Senders.Sender known = this.context.senders().find(id);
		Senders.Sender sender = (known != null) ? known : new Senders.Sender(
				processKey(masterKey, Arrays.copyOfRange(datagram, SALT_AT, SALT_AT + SALT)), new ReplayWindow());
		if (!sender.window().isNew(numbered)) {
			return Opened.dropped(DropReason.REPLAYED);
		}
		byte[] plain = decrypt(datagram, length, sender.key(), name);
		if (plain == null) {
			return Opened.dropped(DropReason.UNDECRYPTABLE);
		}
		if (!ours) {
			return Opened.foreign(plain, tag);
		}
		sender.window().accept(numbered);
		if (known == null) {
			this.context.senders().add(id, sender);
		}
		return Opened.numbered(plain, sender.window());
	}

	private byte @Nullable [] decrypt(byte[] datagram, int length, SecretKeySpec key, byte @Nullable [] name) {
		try {
			start(this.decryption, Cipher.DECRYPT_MODE, key, datagram, name);
			return this.decryption.doFinal(datagram, HEADER, length - HEADER);
		}
		catch (AEADBadTagException ex) {
			return null;
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("AES-GCM decryption failed unexpectedly", ex);
		}
	}

	@Override
	public boolean isAuthentic() {
		return true;
	}

	@Override
	public MembershipCipher cipher() {
		return MembershipCipher.AES_256_GCM;
	}

	@Override
	public int capacity(int maxPacketSize) {
		return maxPacketSize - HEADER - TAG;
	}

	private static void start(Cipher cipher, int mode, SecretKeySpec key, byte[] header, byte @Nullable [] name)
			throws GeneralSecurityException {
		byte[] nonce = new byte[NONCE];
		System.arraycopy(header, NUMBER_AT, nonce, NONCE - (HEADER - NUMBER_AT), HEADER - NUMBER_AT);
		cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, nonce));
		cipher.updateAAD(header, 0, HEADER);
		if (name != null) {
			cipher.updateAAD(name);
		}
	}

	/** Returns the bytes of the recipient's URI, or {@code null} for any recipient. */
	private static byte @Nullable [] nameOf(@Nullable MemberUri recipient) {
		if (recipient == null) {
			return null;
		}
		byte[] name = new byte[recipient.length()];
		recipient.writeTo(name, 0);
		return name;
	}

	/**
	 * Returns a 16-bit tag of a recipient, based on {@link String#hashCode()}. It
	 * identifies most misdirected packets without decryption.
	 */
	private static int tagOf(byte @Nullable [] name) {
		if (name == null) {
			return ANYBODY;
		}
		int hash = 0;
		for (byte character : name) {
			hash = 31 * hash + character;
		}
		int tag = (hash ^ (hash >>> Short.SIZE)) & 0xffff;
		return (tag != ANYBODY) ? tag : 1;
	}

	private static Cipher newCipher() {
		try {
			return Cipher.getInstance("AES/GCM/NoPadding");
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("This Java runtime does not provide the cipher AES/GCM/NoPadding", ex);
		}
	}

}
