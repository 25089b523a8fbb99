package io.membership.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

import io.membership.Binary;
import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.wire.encryption.PacketCipher;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Helper methods that build and decode packets in tests.
 */
public final class TestPackets {

	public static final String SENDER = "sender:3301";

	public static final MemberUri SENDER_URI = MemberUri.parse(SENDER);

	private static final PacketCodec CODEC = new PacketCodec(PacketCipher.none());

	private TestPackets() {
	}

	/** Encodes a value as MessagePack. */
	public static byte[] pack(Object value) {
		ByteArrayMessagePackOutput out = new ByteArrayMessagePackOutput();
		new MessagePackValueWriter(out, -1000).write(value, "test");
		return out.toByteArray();
	}

	/** Returns an array that may hold nulls. */
	public static List<Object> array(Object... elements) {
		return Arrays.asList(elements);
	}

	static Binary bin(String text) {
		return Binary.of(text.getBytes(StandardCharsets.UTF_8));
	}

	/** Returns a raw value from MessagePack in hex. */
	static RawMessagePackValue hex(String hex) {
		return new RawMessagePackValue(HexFormat.of().parseHex(hex.replace(" ", "")));
	}

	/** Decodes a raw value, and returns any other value unchanged. */
	static Object decodeIfRaw(Object value) {
		return (value instanceof RawMessagePackValue)
				? MessagePackValueReader.forApplications(new MessagePackInput(pack(value))).value() : value;
	}

	static byte[] encode(Message message) {
		return CODEC.encode(message);
	}

	public static PacketDecodeResult decode(byte[] packet) {
		return CODEC.decode(packet, packet.length);
	}

	public static PacketDecodeResult decode(Object value) {
		return decode(pack(value));
	}

	static PacketDecodeResult.Success decodeValid(Object value) {
		PacketDecodeResult decoded = decode(value);
		assertThat(decoded).isInstanceOf(PacketDecodeResult.Success.class);
		return (PacketDecodeResult.Success) decoded;
	}

	static PacketDecodeResult dropped(DropReason reason) {
		return new PacketDecodeResult.Dropped(reason);
	}

	/** Decodes one rumor, or returns {@code null} if it is skipped. */
	static Rumor rumor(Object rumor) {
		return only(decodeValid(array(SENDER, "LEAVE", null, array(rumor))), Message::rumors);
	}

	/**
	 * Decodes one entry of a SYNC message, or returns {@code null} if it is skipped.
	 */
	static Rumor entry(Object entry) {
		return only(decodeValid(array(SENDER, "SYNC_ACK", array(entry), array())),
				(message) -> ((Message.SyncAck) message).entries());
	}

	private static Rumor only(PacketDecodeResult.Success decoded, Function<Message, List<Rumor>> list) {
		List<Rumor> rumors = list.apply(decoded.message());
		assertThat(rumors.size() + decoded.skipped()).isEqualTo(1);
		return rumors.isEmpty() ? null : rumors.get(0);
	}

}
