package io.membership.wire;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.sun.management.ThreadMXBean;
import io.membership.DropReason;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static io.membership.wire.TestPackets.SENDER;
import static io.membership.wire.TestPackets.array;
import static io.membership.wire.TestPackets.decode;
import static io.membership.wire.TestPackets.dropped;
import static io.membership.wire.TestPackets.hex;
import static io.membership.wire.TestPackets.pack;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that decoding any malformed packet returns normally and allocates only a small
 * multiple of its size.
 */
class MalformedPacketTests {

	@ParameterizedTest
	@ValueSource(strings = { "", "c1", "94", "94c0c0c0", "94c0c0c0c1", "a5616263", "d9", "cf00", "81a178", "c7", "d4",
			"d8020102", "c70f0200", "d70400000000", "c70564" })
	void invalidMessagePackIsMalformed(String bytes) {
		assertThat(decode(hex(bytes))).isEqualTo(dropped(DropReason.MALFORMED));
	}

	@ParameterizedTest
	@ValueSource(strings = { "dd7fffffff", "ddffffffff", "dcffff", "df7fffffff", "dfffffffff", "deffff", "db7fffffff",
			"dbffffffff", "daffff", "c67fffffff", "c6ffffffff", "c5ffff", "c97fffffff01", "c97fffffff02",
			"c9ffffffff01", "c8ffff01" })
	void oversizedLengthHeaderCausesNoLargeAllocation(String header) {
		HexFormat hex = HexFormat.of();
		String sender = hex.formatHex(pack(SENDER));
		String ping = hex.formatHex(pack("PING"));
		String sync = hex.formatHex(pack("SYNC_REQ"));
		for (String packet : List.of(header, "94" + header, "94" + sender + header, "94" + sender + ping + header,
				"94" + sender + ping + "81a178" + header, "94" + sender + sync + header,
				"94" + sender + sync + "9194" + header, "94" + sender + ping + "80" + header,
				"94" + sender + ping + "80" + "91" + header,
				"94" + sender + ping + "80" + "9195" + sender + "0101" + header)) {
			for (String filler : List.of("", "c0", "9090", "80".repeat(1400))) {
				byte[] bytes = hex.parseHex(packet + filler);
				decode(bytes);
				long before = allocated();

				PacketDecodeResult decoded = decode(bytes);

				assertThat(allocated() - before).isLessThan(200_000);
				assertThat(decoded).isEqualTo(dropped(DropReason.MALFORMED));
			}
		}
	}

	@Test
	void depthLimitIsOneMoreThanTarantoolWrites() {
		String array = "91".repeat(127);
		String map = "8101".repeat(127);

		for (String nested : List.of(array, map)) {
			assertThat(decode(array(SENDER, "LEAVE", hex(nested + "91c0"), array())))
				.isInstanceOf(PacketDecodeResult.Success.class);
			assertThat(decode(array(SENDER, "LEAVE", hex(nested + "9190"), array())))
				.isEqualTo(dropped(DropReason.MALFORMED));
			assertThat(decode(array(SENDER, "LEAVE", hex(nested + "9180"), array())))
				.isEqualTo(dropped(DropReason.MALFORMED));
			assertThat(decode(array(SENDER, "LEAVE", hex(nested + "8190c0"), array())))
				.isEqualTo(dropped(DropReason.MALFORMED));
		}
	}

	/**
	 * Members forward the payloads that they accept. If a payload could be nested too
	 * deeply for some message type, one such payload would make the packets of every
	 * forwarding member unreadable.
	 */
	@Test
	void acceptedPayloadCanBeForwardedInEveryMessage() {
		for (int levels = 120; levels < 130; levels++) {
			RawMessagePackValue payload = hex("91".repeat(levels - 1) + "90");
			List<Object> event = array("a:1", 1, 1, payload, 0);
			for (Object packet : List.of(array(SENDER, "LEAVE", null, array(event)),
					array(SENDER, "SYNC_ACK", array(event), array()),
					array(SENDER, "RANGE", array(0, 1, true, array(event)), array()))) {
				assertForwardable(decode(packet));
			}
		}
	}

	private static void assertForwardable(PacketDecodeResult decoded) {
		if (!(decoded instanceof PacketDecodeResult.Success success)) {
			assertThat(decoded).isEqualTo(dropped(DropReason.MALFORMED));
			return;
		}
		Message message = success.message();
		List<Rumor> rumors = (message instanceof Message.SyncAck ack) ? ack.entries()
				: (message instanceof Message.SyncRange range) ? range.entries() : message.rumors();
		assertThat(rumors).hasSize(1);
		for (Message other : List.of(new Message.Leave(TestPackets.SENDER_URI, rumors),
				new Message.SyncAck(TestPackets.SENDER_URI, rumors, List.of()),
				new Message.SyncRange(TestPackets.SENDER_URI, 0, 1, true, rumors, List.of()))) {
			assertThat(decode(TestPackets.encode(other))).isEqualTo(new PacketDecodeResult.Success(other, 0));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "91", "81", "8190", "8101", "dd00000001" })
	void unboundedNestingIsMalformed(String level) {
		assertThat(decode(hex(level.repeat(5000)))).isEqualTo(dropped(DropReason.MALFORMED));
		assertThat(decode(hex(level.repeat(700) + "00"))).isEqualTo(dropped(DropReason.MALFORMED));
	}

	@TestFactory
	Stream<DynamicTest> truncatedPacketIsMalformedAtEveryLength() {
		return GoldenVectorsTests.vectors().map((vector) -> test(vector, (packet) -> {
			for (int length = 0; length < packet.length; length++) {
				assertThat(new PacketCodec(PacketCipher.none()).decode(packet, length))
					.isEqualTo(dropped(DropReason.MALFORMED));
			}
		}));
	}

	@TestFactory
	@Tag("slow")
	Stream<DynamicTest> packetWithAFlippedBitIsDecodedOrDropped() {
		return GoldenVectorsTests.vectors().map((vector) -> test(vector, (packet) -> {
			for (int bit = 0; bit < packet.length * Byte.SIZE; bit++) {
				byte[] flipped = packet.clone();
				flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
				assertUsable(decode(flipped));
			}
		}));
	}

	@TestFactory
	Stream<DynamicTest> packetWithRandomBytesIsDecodedOrDropped() {
		return GoldenVectorsTests.vectors().map((vector) -> test(vector, (packet) -> {
			Random random = new Random(packet.length);
			for (int i = 0; i < 1000; i++) {
				byte[] changed = Arrays.copyOf(packet, packet.length);
				for (int n = random.nextInt(4); n >= 0; n--) {
					changed[random.nextInt(changed.length)] = (byte) random.nextInt();
				}
				assertUsable(decode(changed));
			}
		}));
	}

	/**
	 * Asserts that everything that was decoded can be read by the application and encoded
	 * again.
	 */
	static void assertUsable(PacketDecodeResult decoded) {
		if (!(decoded instanceof PacketDecodeResult.Success success)) {
			assertThat(decoded).isIn(dropped(DropReason.MALFORMED), dropped(DropReason.NOT_A_MESSAGE),
					dropped(DropReason.INCOMPLETE));
			return;
		}
		Message message = success.message();
		for (Rumor event : message.rumors()) {
			if (event.payload() != null) {
				assertThat(event.payload().toMap()).isNotNull();
			}
		}
		if (message.sender() != null && !(message instanceof Message.Unknown)) {
			assertThat(decode(TestPackets.encode(message))).isEqualTo(new PacketDecodeResult.Success(message, 0));
		}
	}

	private static DynamicTest test(JsonNode vector, Consumer<byte[]> body) {
		return DynamicTest.dynamicTest(vector.get("name").asString(),
				() -> body.accept(GoldenVectorsTests.plain(vector)));
	}

	private static long allocated() {
		return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
	}

}
