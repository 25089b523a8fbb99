package io.membership.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.membership.EncryptionKey;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the codec against packets recorded from real Tarantool nodes. Each packet must
 * decode to the values that Tarantool reports, and encode to the same bytes again.
 * <p>
 * Two differences are intended. First, Tarantool writes the entries of PING and ACK data
 * in hash table order, so the test sorts those entries if their order differs. Second,
 * this library skips a rumor whose incarnation is outside 1 to 2<sup>53</sup>−1. The test
 * ignores such rumors and does not re-encode their packets.
 * <p>
 * The system property {@code membership.vectors} selects another file of packets.
 */
class GoldenVectorsTests {

	private static final HexFormat HEX = HexFormat.of();

	@TestFactory
	Stream<DynamicTest> decodesToTheValuesThatTarantoolReports() {
		return vectors().map((vector) -> test(vector, (json) -> {
			PacketDecodeResult.Success decoded = decode(json);

			assertDecodedAs(decoded, json.get("decoded"));
		}));
	}

	@TestFactory
	Stream<DynamicTest> isEncodedToTheSameBytes() {
		return vectors().filter((vector) -> countInvalidRumors(vector.get("decoded")) == 0)
			.map((vector) -> test(vector, (json) -> {
				Message message = decode(json).message();
				PacketCodec codec = new PacketCodec(cipher(json));

				byte[] packet = codec.encode(message);

				byte[] plain = Objects.requireNonNull(cipher(json).decrypt(packet, packet.length).plaintext());
				assertThat(codec.sizeOf(message)).isEqualTo(plain.length);
				if (isInOurOrder(message, json.get("decoded").get(2))) {
					assertThat(HEX.formatHex(packet)).isEqualTo(json.get("hex").asString());
				}
				else {
					assertThat(withSortedData(plain)).isEqualTo(withSortedData(plain(json)));
				}
			}));
	}

	@TestFactory
	Stream<DynamicTest> isEncryptedToTheSameBytes() {
		return vectors().filter((vector) -> vector.has("key_hex")).map((vector) -> test(vector, (json) -> {
			byte[] packet = bytes(json, "hex");
			EncryptionKey key = EncryptionKey.ofBytes(bytes(json, "key_hex"));
			PacketCipher cipher = PacketCipher.aes256Cbc(key);

			assertThat(key.toByteArray()).isEqualTo(bytes(json, "effective_key_hex"));
			assertThat(cipher.decrypt(packet, packet.length).plaintext()).isEqualTo(bytes(json, "plain_hex"));
			assertThat(cipher.encrypt(bytes(json, "plain_hex"), null)).isEqualTo(packet);
			assertThat(cipher.capacity(packet.length)).isGreaterThanOrEqualTo(bytes(json, "plain_hex").length);
		}));
	}

	static Stream<JsonNode> vectors() {
		String file = System.getProperty("membership.vectors");
		try (InputStream in = (file != null) ? Files.newInputStream(Path.of(file))
				: GoldenVectorsTests.class.getResourceAsStream("/vectors/tarantool.json")) {
			return new JsonMapper().readTree(in).get("vectors").valueStream();
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Returns the unencrypted MessagePack of a vector. */
	static byte[] plain(JsonNode vector) {
		return bytes(vector, vector.has("plain_hex") ? "plain_hex" : "hex");
	}

	private static DynamicTest test(JsonNode vector, Consumer<JsonNode> body) {
		return DynamicTest.dynamicTest(vector.get("name").asString(), () -> body.accept(vector));
	}

	private static byte[] bytes(JsonNode vector, String name) {
		return HEX.parseHex(vector.get(name).asString());
	}

	private static PacketCipher cipher(JsonNode vector) {
		return vector.has("key_hex") ? PacketCipher.aes256Cbc(EncryptionKey.ofBytes(bytes(vector, "key_hex")))
				: PacketCipher.none();
	}

	private static PacketDecodeResult.Success decode(JsonNode vector) {
		byte[] packet = bytes(vector, "hex");
		PacketDecodeResult decoded = new PacketCodec(cipher(vector)).decode(packet, packet.length);
		assertThat(decoded).isInstanceOf(PacketDecodeResult.Success.class);
		return (PacketDecodeResult.Success) decoded;
	}

	private static void assertDecodedAs(PacketDecodeResult.Success decoded, JsonNode json) {
		Message message = decoded.message();
		assertThat(message.sender()).hasToString(json.get(0).asString());
		assertThat(message.type()).hasToString(json.get(1).asString());
		switch (message) {
			case Message.Ping ping -> assertData(ping.data(), json.get(2));
			case Message.Ack ack -> assertData(ack.data(), json.get(2));
			case Message.SyncRequest request -> assertRumors(request.entries(), json.get(2), false);
			case Message.SyncAck ack -> assertRumors(ack.entries(), json.get(2), false);
			default -> assertThat(json.get(2).isNull()).isTrue();
		}
		assertThat(decoded.skipped()).isEqualTo(countInvalidRumors(json));
		assertRumors(message.rumors(), json.get(3), true);
	}

	private static void assertData(ProbeData data, JsonNode json) {
		assertThat(data.source()).hasToString(json.get("src").asString());
		assertThat(data.target()).hasToString(json.get("dst").asString());
		assertThat(data.sentAt()).isEqualTo(json.get("ts").asLong());
		assertThat(data.answeredAt()).isEqualTo(json.has("ats") ? json.get("ats").asLong() : ProbeData.UNKNOWN);
		assertThat(data.extra().keySet().stream().map(String::valueOf))
			.containsExactlyInAnyOrderElementsOf(json.propertyNames()
				.stream()
				.filter((key) -> !List.of("src", "dst", "ts", "ats").contains(key))
				.toList());
		data.extra()
			.forEach((key, value) -> assertThat(TestPackets.decodeIfRaw(value))
				.isEqualTo(GoldenVectorValues.value(json.get(String.valueOf(key)))));
	}

	private static void assertRumors(List<Rumor> rumors, JsonNode json, boolean events) {
		List<JsonNode> expected = json.valueStream().filter((rumor) -> !isInvalid(rumor)).toList();
		assertThat(rumors).hasSameSizeAs(expected);
		for (int i = 0; i < rumors.size(); i++) {
			Rumor rumor = rumors.get(i);
			assertThat(rumor.uri()).hasToString(expected.get(i).get(0).asString());
			assertThat(rumor.status().code()).isEqualTo(expected.get(i).get(1).asInt());
			assertThat(rumor.incarnation()).isEqualTo(expected.get(i).get(2).asLong());
			assertThat((rumor.payload() != null) ? rumor.payload().toMap() : null)
				.isEqualTo(GoldenVectorValues.payload(expected.get(i).get(3)));
			assertThat(rumor.timeToLive()).isEqualTo(events ? GoldenVectorValues.number(expected.get(i).get(4)) : 0);
		}
	}

	private static long countInvalidRumors(JsonNode json) {
		return json.get(3).valueStream().filter(GoldenVectorsTests::isInvalid).count();
	}

	private static boolean isInvalid(JsonNode rumor) {
		double incarnation = rumor.get(2).asDouble();
		return incarnation < 1 || incarnation > Rumor.MAX_INCARNATION;
	}

	private static boolean isInOurOrder(Message message, JsonNode data) {
		List<String> ours = (message instanceof Message.Ping) ? List.of("dst", "ts", "src")
				: List.of("ats", "dst", "src", "ts");
		return !data.isObject() || List.copyOf(data.propertyNames()).equals(ours);
	}

	/**
	 * Splits a packet into the bytes before the data, the data entries sorted by key, and
	 * the remaining bytes.
	 */
	private static List<String> withSortedData(byte[] plain) {
		MessagePackInput in = new MessagePackInput(plain);
		in.arrayHeader();
		in.skip(2);
		List<String> parts = new ArrayList<>();
		parts.add(HEX.formatHex(in.bytesSince(0)));
		TreeMap<String, String> entries = new TreeMap<>();
		for (int i = in.mapHeader(); i > 0; i--) {
			int start = in.position();
			String key = in.text();
			in.skip();
			entries.put(key, HEX.formatHex(in.bytesSince(start)));
		}
		parts.addAll(entries.values());
		int rest = in.position();
		in.skip();
		parts.add(HEX.formatHex(in.bytesSince(rest)));
		return parts;
	}

}
