package io.membership.wire;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * Encodes messages as packets and decodes them. A packet is one MessagePack value, {@code
 * [sender, type, data, rumors]}, which is encrypted as a whole. Not thread-safe: only the
 * protocol thread may use a codec.
 */
public final class DatagramCodec implements WireFormat {

	/** The maximum packet size in bytes, which is the UDP payload limit on IPv4. */
	static final int LARGEST = 65507;

	private static final int CERTAIN = 2;

	private final Sealing sealing;

	private final List<Sealing> accepted;

	private final PackedOutput packed = new PackedOutput();

	private final CountedOutput counted = new CountedOutput();

	private final MessageWriter packing = new MessageWriter(this.packed);

	private final MessageWriter counting = new MessageWriter(this.counted);

	private final UriCache uris = new UriCache();

	private MembershipCipher lastCipher;

	/** The replay window that accepted the last decoded packet, if any. */
	private @Nullable ReplayWindow lastWindow;

	/**
	 * Creates a codec.
	 * @param sealing the packet cipher, which must not be shared with another codec
	 */
	public DatagramCodec(Sealing sealing) {
		this(sealing, List.of());
	}

	private DatagramCodec(Sealing sealing, List<Sealing> accepted) {
		this.sealing = sealing;
		this.accepted = accepted;
		this.lastCipher = sealing.cipher();
	}

	/**
	 * Creates a codec for the given encryption settings.
	 * @param encryption the keys, the cipher for sending, and the accepted ciphers
	 * @param context the cluster name, identity and replay state for authenticated
	 * packets
	 * @return a codec with its own salt
	 */
	public static DatagramCodec of(Encryption encryption, SealingContext context) {
		List<Sealing> sealings = new ArrayList<>();
		addTo(sealings, encryption.cipher(), encryption.keys(), context);
		Sealing sealing = sealings.remove(0);
		encryption.accepted()
			.stream()
			.filter((cipher) -> cipher != encryption.cipher())
			.sorted(Comparator.reverseOrder())
			.forEach((cipher) -> addTo(sealings, cipher, encryption.keys(), context));
		return new DatagramCodec(sealing, sealings);
	}

	/**
	 * Sets a function that interns decoded URIs, so that equal URIs share one instance.
	 * @param kept returns the canonical instance of a URI, or its argument
	 * @return this codec
	 */
	public DatagramCodec sharing(UnaryOperator<MemberUri> kept) {
		this.uris.share(kept);
		return this;
	}

	private static void addTo(List<Sealing> sealings, MembershipCipher cipher, List<EncryptionKey> keys,
			SealingContext context) {
		switch (cipher) {
			case NONE -> sealings.add(Sealing.none());
			case AES_256_CBC -> keys.forEach((key) -> sealings.add(Sealing.aes256Cbc(key)));
			case AES_256_GCM -> sealings.add(Sealing.aes256Gcm(keys, context));
		}
	}

	/**
	 * Encodes the values of a payload update in advance. Encoding may be slow, so callers
	 * do it before they hand the update to the protocol thread.
	 * @param changes the new values by key; {@code null} removes an entry
	 * @return the encoded changes, for {@link Payload#with(Map)}
	 * @throws InvalidPayloadException if a value cannot be encoded or is too large for a
	 * packet
	 */
	public static Map<String, @Nullable Object> encoded(Map<String, ? extends @Nullable Object> changes) {
		return EncodedPayload.encoded(changes);
	}

	/**
	 * Encodes an event for publishing. Encoding may be slow, so callers do it before they
	 * hand the event to the protocol thread.
	 * @param name the name of the event
	 * @param value the value of the event, or {@code null}
	 * @return the encoded event
	 * @throws InvalidPayloadException if the value cannot be encoded or is too large for
	 * a packet
	 */
	public static Payload publication(String name, @Nullable Object value) {
		return EncodedPayload.ofPublication(name, value);
	}

	/**
	 * Encodes and encrypts a message for any recipient.
	 * @param message the message, which must have a sender
	 * @return the packet
	 * @throws IllegalArgumentException if the message has no sender or its type is
	 * unknown
	 */
	public byte[] encode(Message message) {
		return encode(message, null);
	}

	/**
	 * Encodes and encrypts a message.
	 * @param message the message, which must have a sender
	 * @param recipient the recipient, or {@code null} if the recipient may use a
	 * different URI for itself
	 * @return the packet
	 * @throws IllegalArgumentException if the message has no sender or its type is
	 * unknown
	 */
	public byte[] encode(Message message, @Nullable MemberUri recipient) {
		this.packed.clear();
		this.packing.message(message);
		return this.sealing.seal(this.packed.toByteArray(), recipient);
	}

	/**
	 * Decrypts and decodes a packet. For any input, this method returns normally and
	 * allocates only a small multiple of the packet's size. This node's own packet size
	 * limit does not apply, because other members may send larger packets.
	 * @param datagram an array that starts with the packet
	 * @param length the length of the packet
	 * @return the message or the drop reason
	 */
	public Decoded decode(byte[] datagram, int length) {
		if (length > LARGEST) {
			return new Decoded.Dropped(DropReason.OVERSIZED);
		}
		this.lastWindow = null;
		Decoded decoded = read(this.sealing.open(datagram, length));
		this.lastCipher = this.sealing.cipher();
		for (int i = 0; i < this.accepted.size() && certainty(decoded) < CERTAIN; i++) {
			Decoded otherwise = read(this.accepted.get(i).open(datagram, length));
			if (certainty(otherwise) > certainty(decoded)) {
				decoded = otherwise;
				this.lastCipher = this.accepted.get(i).cipher();
			}
		}
		return decoded;
	}

	/**
	 * Returns the cipher of the last decoded packet.
	 * @return the cipher that the sender used
	 */
	public MembershipCipher lastCipher() {
		return this.lastCipher;
	}

	/**
	 * Rates how likely it is that a packet was decoded with the right cipher. Ciphertext
	 * can look like a message of unknown type without a sender.
	 */
	private static int certainty(Decoded decoded) {
		if (decoded instanceof Decoded.Dropped dropped) {
			return dropped.isUnreadable() ? 0 : CERTAIN;
		}
		Message message = ((Decoded.Understood) decoded).message();
		return (message instanceof Message.Unknown && message.sender() == null) ? 1 : CERTAIN;
	}

	private Decoded read(Opened opened) {
		if (opened.window() != null) {
			this.lastWindow = opened.window();
		}
		byte[] plain = opened.plain();
		DropReason reason = opened.reason();
		if (plain == null) {
			return new Decoded.Dropped((reason != null) ? reason : DropReason.UNDECRYPTABLE);
		}
		int levels = Structure.levels(plain);
		if (levels == Structure.NONE) {
			return new Decoded.Dropped(DropReason.MALFORMED);
		}
		Decoded decoded = new MessageReader(plain, levels, this.uris).read();
		return (reason != null && decoded instanceof Decoded.Understood understood)
				? new Decoded.Dropped(reason, understood.message().sender(), opened.cluster()) : decoded;
	}

	@Override
	public int sizeOf(Message message) {
		this.counted.clear();
		this.counting.message(message);
		return this.counted.size();
	}

	@Override
	public int sizeOfRumor(Rumor rumor) {
		this.counted.clear();
		this.counting.rumor(rumor);
		return this.counted.size();
	}

	@Override
	public int sizeOfEntry(Rumor rumor) {
		this.counted.clear();
		this.counting.entry(rumor);
		return this.counted.size();
	}

	@Override
	public int sizeOfArrayHeader(int elements) {
		this.counted.clear();
		this.counted.arrayHeader(elements);
		return this.counted.size();
	}

	@Override
	public int capacity(int maxPacketSize) {
		return this.sealing.capacity(maxPacketSize);
	}

	@Override
	public boolean isAuthentic() {
		return this.sealing.isAuthentic() && this.accepted.stream().allMatch(Sealing::isAuthentic);
	}

	@Override
	public void markSenderFresh(long askedNanos) {
		if (this.lastWindow != null) {
			this.lastWindow.answers(askedNanos);
		}
	}

	@Override
	public boolean isSaidSince(long nanos) {
		return this.lastWindow == null || this.lastWindow.isSaidSince(nanos);
	}

	@Override
	public void renew() {
		this.sealing.renew();
	}

	@Override
	public Payload emptyPayload() {
		return EncodedPayload.EMPTY;
	}

}
