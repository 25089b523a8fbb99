package io.membership.wire;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Publication;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.membership.wire.TestPackets.SENDER;
import static io.membership.wire.TestPackets.array;
import static io.membership.wire.TestPackets.decodeValid;
import static io.membership.wire.TestPackets.rumor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests for the encoding of protocol extensions, which Tarantool does not support.
 */
class ExtensionMessageTests {

	private static final MemberUri A = MemberUri.of("a", 3301);

	private static final MemberUri B = MemberUri.of("b", 3302);

	private static final Rumor RUMOR = new Rumor(B, MemberStatus.SUSPECT, 7, null, 0,
			RumorExtensionFields.ofSuspicion(List.of(A, B), List.of(A)));

	private static final ProbeData DATA = new ProbeData(A, B, 1_700_000_000_000_000L, ProbeData.UNKNOWN, Map.of());

	private final PacketCodec codec = new PacketCodec(PacketCipher.none());

	static Stream<Message> messages() {
		List<Rumor> rumors = List.of(RUMOR);
		return Stream.of(new Message.ShortPing(A, 0, -1, rumors), new Message.ShortPing(A, 0xffff_ffffL, 5, List.of()),
				new Message.ShortAck(A, 65535, Long.MIN_VALUE, 1_700_000_000_000_000L, rumors),
				new Message.Nack(A, DATA, true, rumors), new Message.Nack(A, DATA, false, List.of()),
				new Message.Gossip(A, rumors), new Message.SyncDigests(A, List.of(1L, -1L, 0L, Long.MAX_VALUE), rumors),
				new Message.SyncRange(A, 0, -1, true, rumors, List.of()),
				new Message.SyncRange(A, 1L << 62, 1L << 63, false, List.of(), rumors),
				new Message.Published(A, List.of(), rumors),
				new Message.Published(A,
						List.of(new Publication(A, 1, 1, 0, PacketCodec.encodeEvent("a", null)),
								new Publication(B, RumorExtensionFields.MAX_BOOT_ID, Long.MAX_VALUE, 30_000,
										PacketCodec.encodeEvent("", Map.of("b", List.of(1, 2.5))))),
						List.of()),
				new Message.EventOffer(A, List.of(-1L, 0L, 1L << 40, 30_000L), rumors),
				new Message.EventOffer(A, List.of(), List.of()),
				new Message.EventRequest(A, List.of(Long.MIN_VALUE, 5L), rumors));
	}

	@ParameterizedTest
	@MethodSource("messages")
	void messageRoundTrips(Message message) {
		assertThat(roundTrip(message)).isEqualTo(message);
	}

	@ParameterizedTest
	@MethodSource("messages")
	void computedSizeEqualsTheEncodedSize(Message message) {
		assertThat(this.codec.sizeOf(message)).isEqualTo(this.codec.encode(message).length);
	}

	@Test
	void aProbeIsShort() {
		MemberUri long43 = MemberUri.of("x".repeat(37), 33010);
		assertThat(this.codec.encode(new Message.ShortPing(long43, 65535, -1, List.of()))).hasSize(62);
		assertThat(this.codec.encode(new Message.ShortAck(long43, 65535, -1, -1, List.of()))).hasSize(71);
	}

	@ParameterizedTest
	@MethodSource("validExtensionFields")
	void extensionFieldsAreTheSixthElement(RumorExtensionFields extensionFields) {
		Message message = new Message.Leave(A, List.of(new Rumor(B, MemberStatus.ALIVE, 1, null, 2, extensionFields)));
		assertThat(roundTrip(message)).isEqualTo(message);
	}

	static Stream<RumorExtensionFields> validExtensionFields() {
		return Stream.of(RumorExtensionFields.NONE, RumorExtensionFields.ofSelf(0, RumorExtensionFields.UNKNOWN),
				RumorExtensionFields.ofSelf(7, 1),
				RumorExtensionFields.ofSelf(Integer.MAX_VALUE, RumorExtensionFields.MAX_BOOT_ID),
				RumorExtensionFields.ofSuspicion(List.of(A), List.of()),
				RumorExtensionFields.ofSuspicion(List.of(A, B), List.of(B)),
				RumorExtensionFields.ofSelf(3, 4).withKeys(List.of(-1, 0, 7)),
				RumorExtensionFields.NONE.withKeys(List.of(1)), RumorExtensionFields.ofSelf(3, 4).withAddress(-1),
				RumorExtensionFields.NONE.withKeys(List.of(1)).withAddress(1));
	}

	@ParameterizedTest
	@MethodSource("invalidExtensionFields")
	void invalidExtensionFieldsAreIgnored(Object invalid) {
		Rumor rumor = rumor(array("b:3302", 2, 7, null, 0, invalid, "seventh"));
		assertThat(rumor).isEqualTo(new Rumor(B, MemberStatus.SUSPECT, 7, null, 0));
	}

	static Stream<Object> invalidExtensionFields() {
		return Stream.of("text", 5, List.of(), List.of(1, 2), Map.of(), Map.of("1", 3), Map.of(9, "unknown"),
				Map.of(1, "abilities"), Map.of(1, -1), Map.of(1, 1L << 31), Map.of(2, -5), Map.of(2, 1L << 32),
				Map.of(2, 1.5), Map.of(3, 7), Map.of(3, List.of("no uri", 8, Map.of())), Map.of(4, "a:3301"),
				Map.of(5, 7), Map.of(5, List.of("no key", -1, 1L << 32)), Map.of(true, Map.of(1, 2)),
				Map.of((1L << 32) + 1, 3));
	}

	@Test
	void knownExtensionFieldKeysAreReadAlongsideUnknownKeys() {
		assertThat(rumor(array("b:3302", 1, 1, null, 0, Map.of(1, 3, 77, List.of(1), 3, List.of("a:3301", 5)))))
			.extracting(Rumor::extensionFields)
			.isEqualTo(new RumorExtensionFields(3, RumorExtensionFields.UNKNOWN, List.of(A), List.of(), List.of()));
	}

	@Test
	void listOfSuspectingMembersIsTruncated() {
		Rumor rumor = rumor(array("b:3302", 2, 1, null, 0, Map.of(3, Collections.nCopies(50, "a:3301"))));
		assertThat(rumor.extensionFields().suspectedBy()).hasSize(8);
	}

	@Test
	void listOfKeysIsTruncated() {
		Rumor rumor = rumor(array("b:3302", 1, 1, null, 0, Map.of(5, Collections.nCopies(50, 7))));
		assertThat(rumor.extensionFields().keys()).hasSize(8);
	}

	@ParameterizedTest
	@MethodSource("invalidMessages")
	void messageWithInvalidDataKeepsOnlyItsRumors(String type, Object data) {
		Message message = decodeValid(array(SENDER, type, data, array(array("b:3302", 1, 1)))).message();
		assertThat(message).isInstanceOf(Message.Unknown.class);
		assertThat(message.rumors()).hasSize(1);
	}

	static Stream<Arguments> invalidMessages() {
		Map<?, ?> probe = Map.of("src", "a:1", "dst", "b:1", "ts", 5);
		return Stream.of(arguments("P", null), arguments("P", array()), arguments("P", array(1)),
				arguments("P", array(1, 2, 3)), arguments("P", array("1", 2)), arguments("P", array(1, 2.0)),
				arguments("P", probe), arguments("A", array(1, 2)), arguments("A", array(1, 2, array(3))),
				arguments("NACK", null), arguments("NACK", probe), arguments("NACK", array(probe)),
				arguments("NACK", array(5, true)), arguments("NACK", array(5, 6, 7)), arguments("DIGESTS", null),
				arguments("DIGESTS", array()), arguments("DIGESTS", array(1, 2, 3)),
				arguments("DIGESTS", array(1, "2")), arguments("DIGESTS", Collections.nCopies(512, 1)),
				arguments("RANGE", array()), arguments("RANGE", array(1, 2, true)),
				arguments("RANGE", array("1", 2, true, array())), arguments("RANGE", array(1, "2", true, array())),
				arguments("RANGE", array(1, 2, true, 5)), arguments("RANGE", array(1, 2, true, array(), 5)),
				arguments("EVENTS", null), arguments("EVENTS", "text"), arguments("RECENT", null),
				arguments("RECENT", array("1", 2)), arguments("RECENT", Collections.nCopies(257, 1)),
				arguments("MISSED", Map.of(1, 2)), arguments("MISSED", array(1.5)));
	}

	@ParameterizedTest
	@MethodSource("invalidPublications")
	void invalidPublishedEventIsSkipped(Object invalid) {
		Object valid = array("a:3301", 1, 1, 0, Map.of("name", 5));
		PacketDecodeResult.Success understood = decodeValid(array(SENDER, "EVENTS", array(invalid, valid), array()));
		assertThat(((Message.Published) understood.message()).published()).singleElement()
			.satisfies((event) -> assertThat(event.content().toMap()).isEqualTo(Map.of("name", 5L)));
		assertThat(understood.skipped()).isEqualTo(1);
	}

	static Stream<Object> invalidPublications() {
		Map<?, ?> content = Map.of("name", 5);
		return Stream.of("text", Map.of(), array(), array("a:3301", 1, 1, 0), array("a:3301", 1, 1, 0, content, 6),
				array("no uri", 1, 1, 0, content), array("a:3301", 0, 1, 0, content),
				array("a:3301", 1L << 32, 1, 0, content), array("a:3301", 1, 0, 0, content),
				array("a:3301", 1, "1", 0, content), array("a:3301", 1, 1, -1, content),
				array("a:3301", 1, 1, 0.5, content), array("a:3301", 1, 1, 0, array("name", 5)),
				array("a:3301", 1, 1, 0, Map.of()), array("a:3301", 1, 1, 0, Map.of("a", 1, "b", 2)),
				array("a:3301", 1, 1, 0, Map.of(7, 5)), array("a:3301", 1, 1, 0, null));
	}

	private Message roundTrip(Message message) {
		return decode(this.codec.encode(message));
	}

	private Message decode(byte[] packet) {
		return ((PacketDecodeResult.Success) this.codec.decode(packet, packet.length)).message();
	}

}
