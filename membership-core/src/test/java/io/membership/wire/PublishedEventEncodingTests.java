package io.membership.wire;

import java.util.Collections;
import java.util.Map;

import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.packet.Publication;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for the encoding and the IDs of published events.
 */
class PublishedEventEncodingTests {

	@Test
	void contentMapsTheNameToTheValue() {
		assertThat(PacketCodec.encodeEvent("prices", Map.of("EUR", 1)).toMap())
			.isEqualTo(Map.of("prices", Map.of("EUR", 1L)));
		assertThat(PacketCodec.encodeEvent("reload", null).toMap()).isEqualTo(Collections.singletonMap("reload", null));
	}

	@Test
	void exceptionNamesTheInvalidValue() {
		assertThatExceptionOfType(InvalidPayloadException.class)
			.isThrownBy(() -> PacketCodec.encodeEvent("prices", Map.of("EUR", new Object())))
			.withMessage("event[prices][EUR] is of type java.lang.Object, which cannot be sent");
		assertThatExceptionOfType(InvalidPayloadException.class)
			.isThrownBy(() -> PacketCodec.encodeEvent("prices", "x".repeat(70_000)))
			.withMessage("event[prices] is too large: a packet cannot exceed 65507 bytes");
	}

	/**
	 * The expected ID must never change, because nodes with different releases of this
	 * library exchange event IDs.
	 */
	@Test
	void theIdNeverChanges() {
		assertThat(Long.toHexString(publication("localhost:3301", 1, 1).id())).isEqualTo("a58325a0428854f3");
		assertThat(Long.toHexString(publication("127.0.0.1:3302", 4_294_967_295L, 300).id()))
			.isEqualTo("a1eeccd930cb19f0");
	}

	private static Publication publication(String origin, long bootId, long number) {
		return new Publication(MemberUri.parse(origin), bootId, number, 0, PacketCodec.encodeEvent("event", null));
	}

}
