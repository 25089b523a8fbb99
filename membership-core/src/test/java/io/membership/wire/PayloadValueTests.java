package io.membership.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.membership.Binary;
import io.membership.MemberStatus;
import io.membership.packet.Message;
import io.membership.packet.Payload;
import io.membership.packet.Rumor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.wire.TestPackets.array;
import static io.membership.wire.TestPackets.hex;
import static io.membership.wire.TestPackets.pack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests for the value types of a payload: which are accepted, and how they are encoded
 * and decoded.
 */
class PayloadValueTests {

	private static final BigInteger UINT64_MAX = BigInteger.TWO.pow(64).subtract(BigInteger.ONE);

	@ParameterizedTest
	@MethodSource("values")
	void valueHasOneEncodingAndRoundTrips(Object value, String encoded, Object decoded) {
		Payload payload = EncodedPayload.EMPTY.with(Collections.singletonMap("k", value));

		assertThat(payload).isEqualTo(new EncodedPayload(pack(hex("81a16b" + encoded))));
		assertThat(payload.toMap().get("k")).isEqualTo(decoded);
		assertThat(payload.with(Collections.singletonMap("k", decoded))).isSameAs(payload);
	}

	static Stream<Arguments> values() {
		UUID uuid = UUID.fromString("2d00c500-2570-4019-bfcc-ab25e5096b73");
		return Stream.of(arguments(true, "c3", true), arguments(false, "c2", false), arguments((byte) 1, "01", 1L),
				arguments((short) 1, "01", 1L), arguments(1, "01", 1L), arguments(0L, "00", 0L),
				arguments(127, "7f", 127L), arguments(128, "cc80", 128L), arguments(65536L, "ce00010000", 65536L),
				arguments(-1, "ff", -1L), arguments(-32, "e0", -32L), arguments(-33, "d0df", -33L),
				arguments(Long.MAX_VALUE, "cf7fffffffffffffff", Long.MAX_VALUE),
				arguments(Long.MIN_VALUE, "d38000000000000000", Long.MIN_VALUE), arguments(BigInteger.ONE, "01", 1L),
				arguments(BigInteger.TWO.pow(63), "cf8000000000000000", BigInteger.TWO.pow(63)),
				arguments(BigInteger.TWO.pow(63).negate(), "d38000000000000000", Long.MIN_VALUE),
				arguments(UINT64_MAX, "cfffffffffffffffff", UINT64_MAX), arguments(1.5, "cb3ff8000000000000", 1.5),
				arguments(3.0, "cb4008000000000000", 3.0), arguments(-0.0, "cb8000000000000000", -0.0),
				arguments(Double.NaN, "cb7ff8000000000000", Double.NaN),
				arguments(Double.NEGATIVE_INFINITY, "cbfff0000000000000", Double.NEGATIVE_INFINITY),
				arguments(1.5f, "ca3fc00000", 1.5), arguments("", "a0", ""), arguments("\u20ac", "a3e282ac", "\u20ac"),
				arguments("\ud83d\ude00", "a4f09f9880", "\ud83d\ude00"), arguments(CharBuffer.wrap("x"), "a178", "x"),
				arguments(new byte[] { 1, 2 }, "c4020102", binary("0102")),
				arguments(Binary.of(new byte[0]), "c400", binary("")),
				arguments(uuid, "d8022d00c50025704019bfccab25e5096b73", uuid), arguments(List.of(), "90", List.of()),
				arguments(Set.of("x"), "91a178", List.of("x")),
				arguments(array(1, null, "x"), "9301c0a178", array(1L, null, "x")), arguments(Map.of(), "80", Map.of()),
				arguments(Map.of("x", 1), "81a17801", Map.of("x", 1L)),
				arguments(Map.of(1, List.of(2)), "81019102", Map.of(1L, List.of(2L))),
				arguments(nulls(), "81c0c0", nulls()));
	}

	/** The second column is the encoding by Tarantool 2.6. */
	@ParameterizedTest
	@CsvSource({ "0, d501000c", "1, d501001c", "-1, d501001d", "1.5, c7030101015c", "-12.34, d6010201234d",
			"0.00, d501020c", "12, c7030100012c", "123, c7030100123c", "1E-38, d501261c", "1E+33, c70301d0df1c",
			"1E+37, c70301d0db1c", "0.000000000000000000000000000000000010, c7030124010c",
			"1000000000000000000000000000000000, c713010001000000000000000000000000000000000c",
			"99999999999999999999999999999999999999, c7150100099999999999999999999999999999999999999c" })
	void decimalIsEncodedAsInTarantool(BigDecimal decimal, String encoded) {
		valueHasOneEncodingAndRoundTrips(decimal, encoded, decimal);
	}

	/** Covers every form that Tarantool 2.6 accepts. */
	@ParameterizedTest
	@CsvSource({ "d501001a, 1", "d501001e, 1", "d501001f, 1", "d501001b, -1", "c70401cc00123f, 123",
			"c70601ce000000011c, 0.1", "c70a01cf00000000000000011c, 0.1", "c70301ff012c, 1.2E+2", "d501000d, 0",
			"c7160100 00000000000000000000000000000000000000001c, 1",
			// The wider range of later versions
			"c7150100 999999999999999999999999999999999999999c, 999999999999999999999999999999999999999",
			"c728014c 01234567890123456789012345678901234567890123456789012345678901234567890123456d,"
					+ " -0.1234567890123456789012345678901234567890123456789012345678901234567890123456",
			"c70301d0b41c, 1E+76" })
	void aDecimalIsReadInEveryForm(String encoded, BigDecimal decimal) {
		assertThat(decoded(encoded)).isEqualTo(decimal);
	}

	/**
	 * Covers a datetime, an interval, unassigned types, and malformed UUIDs and decimals.
	 */
	@ParameterizedTest
	@CsvSource({ "d70400 2f685900000000, 4, 002f685900000000",
			"d804 002f685900000000 0000000000000000, 4, 002f6859000000000000000000000000",
			"c70406 010001 05, 6, 01000105", "d4087f, 8, 7f", "c70009, 9, ''", "d5640102, 100, 0102",
			"d7ff0000000000000000, -1, 0000000000000000",
			"c70f02000000000000000000000000000000, 2," + " 000000000000000000000000000000", "c70001, 1, ''",
			"c7010100, 1, 00", "c702010000, 1, 0000", "d601000a1c00, 1, 000a1c00", "d601a1301c0c, 1, a1301c0c",
			"c70101cf, 1, cf", "c70101c1, 1, c1", "c70201cd1c, 1, cd1c", "c70301d0b31c, 1, d0b31c",
			"d5014d1c, 1, 4d1c" })
	void extensionWithoutAJavaTypeIsReadAsBinary(String encoded, byte type, String bytes) {
		assertThat(decoded(encoded)).isEqualTo(Binary.ofExtension(type, HexFormat.of().parseHex(bytes)));
	}

	/**
	 * A node must not put a received extension value in its own payload, because older
	 * Tarantool versions cannot read the extension types that newer versions write.
	 */
	@Test
	void receivedExtensionValueCannotBeSetInTheOwnPayload() {
		Binary datetime = (Binary) decoded("d70400 2f685900000000");

		assertRejected(datetime, "payload[k] is of extension type 4, which not every member can read");
		assertRejected(List.of(datetime), "payload[k][0] is of extension type 4, which not every member can read");
		assertThat(EncodedPayload.EMPTY.with(Map.of("k", datetime.toByteArray())).toMap()).containsEntry("k",
				binary("002f685900000000"));
	}

	private static Object decoded(String encoded) {
		Rumor event = TestPackets.rumor(array("b:1", 1, 1, hex("81a16b" + encoded)));
		assertThat(event.payload()).isEqualTo(new EncodedPayload(pack(hex("81a16b" + encoded))));
		return event.payload().toMap().get("k");
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "1E-39", "1E+38", "100000000000000000000000000000000000000", "1E-2147483647", "1E+2147483647" })
	void decimalOutsideTheTarantoolRangeIsRejected(BigDecimal decimal) {
		assertRejected(decimal, "payload[k] is not a decimal of at most 38 digits and a scale from -37 to 38");
	}

	@Test
	void anIntegerOutOfRangeIsRefused() {
		assertRejected(UINT64_MAX.add(BigInteger.ONE), "payload[k] is not in the range -2^63 to 2^64-1");
		assertRejected(BigInteger.TWO.pow(63).negate().subtract(BigInteger.ONE),
				"payload[k] is not in the range -2^63 to 2^64-1");
	}

	@Test
	void uuidOfTheReservedVariantIsRejected() {
		UUID last = UUID.fromString("ffffffff-ffff-ffff-dfff-ffffffffffff");
		assertThat(EncodedPayload.EMPTY.with(Map.of("k", last)).toMap()).containsEntry("k", last);

		assertRejected(UUID.fromString("00000000-0000-0000-e000-000000000000"),
				"payload[k] is a UUID of a reserved variant, which Tarantool does not support");
	}

	@Test
	void anotherTypeIsRefused() {
		assertRejected(MemberStatus.ALIVE, "payload[k] is of type io.membership.MemberStatus, which cannot be sent");
		assertRejected('x', "payload[k] is of type java.lang.Character, which cannot be sent");
		assertRejected(new int[0], "payload[k] is of type [I, which cannot be sent");
		assertRejected(List.of(1, new AtomicInteger()),
				"payload[k][1] is of type java.util.concurrent.atomic.AtomicInteger, which cannot be sent");
	}

	@Test
	void stringWithAnUnpairedSurrogateIsRejected() {
		assertRejected(List.of("\udc00x"),
				"payload[k][0] contains an unpaired surrogate, which cannot be encoded as UTF-8");
	}

	@Test
	void nanKeyIsRejected() {
		assertRejected(Map.of(Double.NaN, 1), "payload[k][NaN] has NaN as a key, which Lua does not support");
		assertRejected(Map.of(Float.NaN, 1), "payload[k][NaN] has NaN as a key, which Lua does not support");
	}

	@Test
	void valueAtTheDepthLimitRoundTripsInEveryMessage() {
		Payload payload = EncodedPayload.EMPTY.with(Map.of("k", nested(96)));

		List<Rumor> rumors = List.of(new Rumor(TestPackets.SENDER_URI, MemberStatus.ALIVE, 1, payload, 0));
		for (Message message : List.of(new Message.Leave(TestPackets.SENDER_URI, rumors),
				new Message.SyncAck(TestPackets.SENDER_URI, rumors, List.of()),
				new Message.SyncRange(TestPackets.SENDER_URI, 0, 1, true, rumors, List.of()))) {
			assertThat(TestPackets.decode(TestPackets.encode(message)))
				.isEqualTo(new PacketDecodeResult.Success(message, 0));
		}
	}

	@Test
	void valueBeyondTheDepthLimitIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> EncodedPayload.EMPTY.with(Map.of("k", nested(97))))
			.withMessageEndingWith(" is nested too deeply: a packet cannot exceed 100 levels");
		List<Object> cycle = new ArrayList<>();
		cycle.add(cycle);
		assertThatIllegalArgumentException().isThrownBy(() -> EncodedPayload.EMPTY.with(Map.of("k", cycle)));
		Map<String, Object> map = new HashMap<>();
		map.put("x", map);
		assertThatIllegalArgumentException().isThrownBy(() -> EncodedPayload.EMPTY.with(Map.of("k", map)));
	}

	/** An application may pass a huge object by mistake. */
	@Test
	void oversizedValueIsRejectedBeforeItIsEncoded() {
		Object shared = List.of(1, 2);
		for (int i = 0; i < 60; i++) {
			shared = List.of(shared, shared);
		}
		for (Object value : List.of("x".repeat(65_507), new byte[65_507], Binary.of(new byte[65_507]),
				Collections.nCopies(Integer.MAX_VALUE, 1), Map.of("x", Collections.nCopies(65_506, 1)), shared,
				new HugeCharSequence())) {
			assertRejected(value, "payload[k] is too large: a packet cannot exceed 65507 bytes");
		}
		assertThatIllegalArgumentException()
			.isThrownBy(() -> EncodedPayload.EMPTY.with(Map.of("a", "x".repeat(40_000), "b", "x".repeat(40_000))))
			.withMessageEndingWith(" is too large: a packet cannot exceed 65507 bytes");
		assertThatIllegalArgumentException().isThrownBy(() -> EncodedPayload.EMPTY.with(Map.of("x".repeat(70_000), 1)))
			.withMessage("payload[" + "x".repeat(100) + "…] is too large: a packet cannot exceed 65507 bytes");
	}

	private static Collection<?> nested(int levels) {
		List<Object> value = List.of();
		for (int i = 1; i < levels; i++) {
			value = List.of(value);
		}
		return value;
	}

	private static void assertRejected(Object value, String message) {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> EncodedPayload.EMPTY.with(Collections.singletonMap("k", value)))
			.withMessage(message);
	}

	/** A character sequence that is too long to copy. */
	private static final class HugeCharSequence implements CharSequence {

		@Override
		public int length() {
			return Integer.MAX_VALUE;
		}

		@Override
		public char charAt(int index) {
			return 'x';
		}

		@Override
		public CharSequence subSequence(int start, int end) {
			return this;
		}

		@Override
		public String toString() {
			throw new OutOfMemoryError();
		}

	}

	private static Binary binary(String hex) {
		return Binary.of(HexFormat.of().parseHex(hex));
	}

	private static Map<Object, Object> nulls() {
		Map<Object, Object> map = new HashMap<>();
		map.put(null, null);
		return map;
	}

}
