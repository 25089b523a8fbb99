package io.membership.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

import io.membership.Binary;
import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Helper methods that build and decode packets in tests.
 */
final class Datagrams {

	static final String SENDER = "sender:3301";

	static final MemberUri SENDER_URI = MemberUri.parse(SENDER);

	private static final DatagramCodec CODEC = new DatagramCodec(Sealing.none());

	private Datagrams() {
	}

	/** Encodes a value as MessagePack. */
	static byte[] pack(Object value) {
		PackedOutput out = new PackedOutput();
		new ValueWriter(out, -1000).write(value, "test");
		return out.toByteArray();
	}

	/** Returns an array that may hold nulls. */
	static List<Object> array(Object... elements) {
		return Arrays.asList(elements);
	}

	static Binary bin(String text) {
		return Binary.of(text.getBytes(StandardCharsets.UTF_8));
	}

	/** Returns a raw value from MessagePack in hex. */
	static Verbatim hex(String hex) {
		return new Verbatim(HexFormat.of().parseHex(hex.replace(" ", "")));
	}

	/** Decodes a raw value, and returns any other value unchanged. */
	static Object meaning(Object value) {
		return (value instanceof Verbatim) ? ValueReader.forApplications(new Input(pack(value))).value() : value;
	}

	static byte[] encode(Message message) {
		return CODEC.encode(message);
	}

	static Decoded decode(byte[] datagram) {
		return CODEC.decode(datagram, datagram.length);
	}

	static Decoded decode(Object value) {
		return decode(pack(value));
	}

	static Decoded.Understood understood(Object value) {
		Decoded decoded = decode(value);
		assertThat(decoded).isInstanceOf(Decoded.Understood.class);
		return (Decoded.Understood) decoded;
	}

	static Decoded dropped(DropReason reason) {
		return new Decoded.Dropped(reason);
	}

	/** Decodes one rumor, or returns {@code null} if it is skipped. */
	static Rumor event(Object event) {
		return only(understood(array(SENDER, "LEAVE", null, array(event))), Message::rumors);
	}

	/**
	 * Decodes one entry of a SYNC message, or returns {@code null} if it is skipped.
	 */
	static Rumor entry(Object entry) {
		return only(understood(array(SENDER, "SYNC_ACK", array(entry), array())),
				(message) -> ((Message.SyncAck) message).entries());
	}

	private static Rumor only(Decoded.Understood decoded, Function<Message, List<Rumor>> list) {
		List<Rumor> rumors = list.apply(decoded.message());
		assertThat(rumors.size() + decoded.skipped()).isEqualTo(1);
		return rumors.isEmpty() ? null : rumors.get(0);
	}

}
