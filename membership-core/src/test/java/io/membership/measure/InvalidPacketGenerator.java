package io.membership.measure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.membership.Encryption;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.wire.PacketCodec;
import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessagePack;

/**
 * Generates invalid packets in equal shares: random bytes, truncated real packets, and
 * meaningless MessagePack.
 */
final class InvalidPacketGenerator {

	private static final int MAX_BYTES = 1472;

	/**
	 * The AES block size. A packet whose length is a multiple of it costs the receiver
	 * more, because it can be rejected only after decryption.
	 */
	private static final int BLOCK = 16;

	private static final MemberUri UNUSED_URI = MemberUri.of("127.0.0.1", 9);

	private final Random random;

	private final PacketCodec codec;

	InvalidPacketGenerator(Random random, Encryption encryption) {
		this.random = random;
		this.codec = FloodedNodeProcess.codec(encryption, UNUSED_URI);
	}

	List<byte[]> packets(int count) throws Exception {
		List<byte[]> packets = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			packets.add(switch (i % 3) {
				case 0 -> randomBytes();
				case 1 -> truncated();
				default -> meaninglessMessagePack();
			});
		}
		return packets;
	}

	private byte[] randomBytes() {
		byte[] bytes = new byte[BLOCK * (1 + this.random.nextInt(MAX_BYTES / BLOCK))];
		this.random.nextBytes(bytes);
		return bytes;
	}

	private byte[] truncated() {
		ProbeData data = new ProbeData(UNUSED_URI, UNUSED_URI, this.random.nextLong(), ProbeData.UNKNOWN, Map.of());
		byte[] whole = this.codec.encode(new Message.Ping(UNUSED_URI, data, List.of()));
		return Arrays.copyOf(whole, 1 + this.random.nextInt(whole.length - 1));
	}

	/**
	 * Returns meaningless MessagePack, which sometimes resembles a message of an unknown
	 * type.
	 */
	private byte[] meaninglessMessagePack() throws Exception {
		try (MessageBufferPacker packer = MessagePack.newDefaultBufferPacker()) {
			int elements = 3 + this.random.nextInt(2);
			packer.packArrayHeader(elements);
			for (int i = 1; i < elements; i++) {
				packer.packString("x".repeat(this.random.nextInt(40)));
			}
			int numbers = this.random.nextInt(200);
			packer.packArrayHeader(numbers);
			for (int i = 0; i < numbers; i++) {
				packer.packLong(this.random.nextLong());
			}
			return packer.toByteArray();
		}
	}

}
