package io.membership.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.membership.Binary;
import io.membership.DropReason;
import io.membership.EncryptionKey;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.Payload;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.wire.encryption.PacketCipher;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;

import static io.membership.wire.TestPackets.SENDER;
import static io.membership.wire.TestPackets.array;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Property-based tests for the codec, over arbitrary messages, values and bytes.
 */
@Tag("slow")
class CodecPropertyTests {

	/**
	 * The number of random cases per property. It is low because messages are slow to
	 * generate. Raise it for a more thorough run.
	 */
	private static final int TRIES = 400;

	/**
	 * The maximum number of generated rumors. A one-byte array header holds up to 15
	 * elements, so this also covers the longer header.
	 */
	private static final int MAX_RUMORS = 16;

	private final PacketCodec plain = new PacketCodec(PacketCipher.none());

	private final PacketCodec encrypted = new PacketCodec(PacketCipher.aes256Cbc(EncryptionKey.of("secret")));

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void everyMessageRoundTrips(@ForAll("messages") Message message) {
		for (PacketCodec codec : List.of(this.plain, this.encrypted)) {
			byte[] packet = codec.encode(message);

			assertThat(codec.decode(packet, packet.length)).isEqualTo(new PacketDecodeResult.Success(message, 0));
		}
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void probeDataIsReencodedUnchanged(@ForAll("probes") Message probe) {
		byte[] packet = this.plain.encode(probe);
		PacketDecodeResult.Success success = (PacketDecodeResult.Success) this.plain.decode(packet, packet.length);

		assertThat(this.plain.encode(success.message())).isEqualTo(packet);
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void computedSizeEqualsTheEncodedSize(@ForAll("messages") Message message) {
		assertThat(this.plain.sizeOf(message)).isEqualTo(this.plain.encode(message).length);
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void computedSizesOfRumorsAndEntriesAddUp(@ForAll("rumors") Rumor rumor, @ForAll("messages") Message message) {
		Message leave = new Message.Leave(message.sender(), List.of());
		Message sync = new Message.SyncAck(message.sender(), List.of(), List.of());

		assertThat(this.plain.encode(new Message.Leave(message.sender(), List.of(rumor))))
			.hasSize(this.plain.sizeOf(leave) + this.plain.sizeOfRumor(rumor));
		assertThat(this.plain.encode(new Message.SyncAck(message.sender(), List.of(rumor), List.of())))
			.hasSize(this.plain.sizeOf(sync) + this.plain.sizeOfEntry(rumor));
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void messageWithinTheCapacityFitsThePacket(@ForAll("messages") Message message) {
		int size = this.encrypted.encode(message).length;

		assertThat(this.encrypted.sizeOf(message)).isLessThanOrEqualTo(this.encrypted.capacity(size))
			.isGreaterThan(this.encrypted.capacity(size - 1));
	}

	@Property(edgeCases = EdgeCasesMode.NONE)
	void everyPayloadValueRoundTrips(@ForAll("strings") String key, @ForAll("values") Object value) {
		Payload payload = EncodedPayload.EMPTY.with(Collections.singletonMap(key, value));

		assertThat(payload.toMap()).containsOnlyKeys(key).containsEntry(key, value);
		assertThat(payload.with(Collections.singletonMap(key, value))).isSameAs(payload);
		assertThat(payload.with(Collections.singletonMap(key, null))).isEqualTo(EncodedPayload.EMPTY);
	}

	@Property
	void arbitraryBytesNeverThrow(@ForAll @Size(max = 2000) byte[] bytes) {
		MalformedPacketTests.assertUsable(TestPackets.decode(bytes));
		this.encrypted.decode(bytes, bytes.length);
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void arbitraryDataNeverThrows(@ForAll("types") String type, @ForAll("wireValues") Object data,
			@ForAll("wireValues") Object event) {
		PacketDecodeResult decoded = TestPackets
			.decode(array(SENDER, type, data, array(event, array("a:1", event, data, data, event), data)));

		assertThat(decoded).isInstanceOf(PacketDecodeResult.Success.class);
		MalformedPacketTests.assertUsable(decoded);
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void mutatedPacketNeverThrows(@ForAll("messages") Message message,
			@ForAll @Size(min = 1, max = 8) List<Integer> places, @ForAll byte mask) {
		byte[] packet = this.plain.encode(message);
		for (int place : places) {
			packet[Math.floorMod(place, packet.length)] ^= mask;
		}

		MalformedPacketTests.assertUsable(TestPackets.decode(packet));
	}

	@Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
	void truncatedPacketIsMalformed(@ForAll("messages") Message message, @ForAll int place) {
		byte[] packet = this.plain.encode(message);
		int length = Math.floorMod(place, packet.length);

		assertThat(TestPackets.decode(Arrays.copyOf(packet, length)))
			.isEqualTo(new PacketDecodeResult.Dropped(DropReason.MALFORMED));
	}

	@Provide
	Arbitrary<Message> messages() {
		Arbitrary<List<Rumor>> rumors = rumors().list().ofMaxSize(MAX_RUMORS);
		return Arbitraries.oneOf(probes(losslessScalars().filter((value) -> !isExtension(value)).injectNull(0.1)),
				Combinators.combine(uris(), entries(), rumors)
					.as((from, entries, events) -> new Message.SyncRequest(from, entries, events)),
				Combinators.combine(uris(), entries(), rumors)
					.as((from, entries, events) -> new Message.SyncAck(from, entries, events)),
				Combinators.combine(uris(), rumors).as((from, events) -> new Message.Leave(from, events)));
	}

	@Provide
	Arbitrary<Message> probes() {
		return probes(wireValues());
	}

	private Arbitrary<Message> probes(Arbitrary<Object> values) {
		Arbitrary<List<Rumor>> rumors = rumors().list().ofMaxSize(MAX_RUMORS);
		return Arbitraries.oneOf(
				Combinators.combine(uris(), probeData(values), rumors)
					.as((from, data, events) -> new Message.Ping(from, data, events)),
				Combinators.combine(uris(), probeData(values), rumors)
					.as((from, data, events) -> new Message.Ack(from, data, events)));
	}

	@Provide
	Arbitrary<Rumor> rumors() {
		Arbitrary<Double> timesToLive = Arbitraries
			.oneOf(Arbitraries.integers().map(Integer::doubleValue), Arbitraries.doubles(),
					Arbitraries.of(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, 1.5))
			// Avoid -0.0, which does not survive a round trip: a whole TTL is encoded as
			// an integer
			.map((timeToLive) -> (timeToLive == 0) ? 0.0 : timeToLive);
		return Combinators
			.combine(uris(), Arbitraries.of(MemberStatus.class), Arbitraries.longs().between(1, Rumor.MAX_INCARNATION),
					payloads().injectNull(0.3), timesToLive)
			.as(Rumor::new);
	}

	@Provide
	Arbitrary<Object> values() {
		return values(scalars(), 4);
	}

	/**
	 * Generates any value that a peer may send, including 32-bit floats and strings that
	 * are not UTF-8.
	 */
	@Provide
	Arbitrary<Object> wireValues() {
		return values(losslessScalars(), 2).injectNull(0.1);
	}

	@Provide
	Arbitrary<String> types() {
		return Arbitraries.of("PING", "ACK", "SYNC_REQ", "SYNC_ACK", "LEAVE", "OTHER");
	}

	@Provide
	Arbitrary<String> strings() {
		return Arbitraries.strings().ofMaxLength(40).filter(Utf8::isEncodable);
	}

	private Arbitrary<List<Rumor>> entries() {
		return rumors().map((rumor) -> new Rumor(rumor.uri(), rumor.status(), rumor.incarnation(), rumor.payload(), 0))
			.list()
			.ofMaxSize(MAX_RUMORS);
	}

	private Arbitrary<Payload> payloads() {
		Arbitrary<Object> tables = Arbitraries.oneOf(wireValues().list().ofMaxSize(2).map(Object.class::cast),
				Arbitraries.maps(losslessScalars().filter(CodecPropertyTests::isKey), wireValues()).ofMaxSize(2));
		return tables.map((table) -> new EncodedPayload(TestPackets.pack(table)));
	}

	private Arbitrary<ProbeData> probeData(Arbitrary<Object> values) {
		Arbitrary<Long> times = Arbitraries.longs()
			.greaterOrEqual(1)
			.injectNull(0.2)
			.map((time) -> (time != null) ? time : ProbeData.UNKNOWN);
		Arbitrary<Map<Object, Object>> extra = Arbitraries
			.maps(losslessScalars()
				.filter((key) -> isKey(key) && !isExtension(key) && !List.of("src", "dst", "ts", "ats").contains(key)),
					values)
			.ofMaxSize(4);
		return Combinators.combine(uris().injectNull(0.2), uris().injectNull(0.2), times, times, extra)
			.as(ProbeData::new);
	}

	private static Arbitrary<MemberUri> uris() {
		Arbitrary<String> hosts = Arbitraries.oneOf(
				Arbitraries.strings().withCharRange('a', 'z').numeric().ofMinLength(1).ofMaxLength(60),
				Arbitraries.of("::1", "127.0.0.1", "fe80::1%eth0"));
		return Combinators.combine(hosts, Arbitraries.integers().between(1, 65535)).as(MemberUri::of);
	}

	private static Arbitrary<Object> values(Arbitrary<Object> scalars, int depth) {
		return Arbitraries.recursive(() -> scalars, (inner) -> Arbitraries.oneOf(
				inner.injectNull(0.1).list().ofMaxSize(4).map(Object.class::cast),
				Arbitraries.maps(scalars.filter(CodecPropertyTests::isKey), inner.injectNull(0.1)).ofMaxSize(4)), 0,
				depth);
	}

	private Arbitrary<Object> losslessScalars() {
		return Arbitraries.oneOf(scalars(), Arbitraries.floats().map(Object.class::cast),
				Arbitraries.of(TestPackets.hex("a2c328"), TestPackets.hex("a1ff"), TestPackets.hex("d501000d")));
	}

	private Arbitrary<Object> scalars() {
		Arbitrary<BigDecimal> decimals = Combinators
			.combine(
					Arbitraries.bigIntegers()
						.between(BigInteger.TEN.pow(38).subtract(BigInteger.ONE).negate(),
								BigInteger.TEN.pow(38).subtract(BigInteger.ONE)),
					Arbitraries.integers().between(-37, 38))
			.as(BigDecimal::new);
		return Arbitraries
			.oneOf(Arbitraries.of(true, false), Arbitraries.longs(), Arbitraries.doubles(),
					Arbitraries.bigIntegers()
						.between(BigInteger.TWO.pow(63), BigInteger.TWO.pow(64).subtract(BigInteger.ONE)),
					strings(), Arbitraries.bytes().array(byte[].class).ofMaxSize(40).map(Binary::of),
					Combinators.combine(Arbitraries.longs(), Arbitraries.longs())
						.as(UUID::new)
						.filter(MessagePackExtensionTypes::isEncodable),
					decimals)
			.map(Object.class::cast);
	}

	/**
	 * Returns whether a value is an extension type, which stays encoded in probe data.
	 */
	private static boolean isExtension(Object value) {
		return value instanceof BigDecimal || value instanceof UUID;
	}

	/**
	 * Returns whether a value is usable as a key. Lua treats bin keys as str, and does
	 * not allow NaN.
	 */
	private static boolean isKey(Object value) {
		return !(value instanceof Binary || (value instanceof Number number && Double.isNaN(number.doubleValue())));
	}

}
