package io.membership.wire;

import java.util.ArrayList;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests rumors on both sides of the limits of the one-byte formats, for which the codec
 * has fast paths.
 */
class ShortRumorTests {

	@Test
	void sizeEqualsTheEncodedLength() {
		PacketCodec codec = new PacketCodec(PacketCipher.none());
		assertThat(rumors()).allSatisfy((rumor) -> assertThat(encode(rumor)).hasSize(codec.sizeOfRumor(rumor)));
	}

	@Test
	void decodedRumorEqualsTheOriginal() {
		for (Rumor rumor : rumors()) {
			RumorReader reader = new RumorReader(new MessagePackInput(encode(rumor)), 2, new UriCache());
			assertThat(reader.rumor()).isEqualTo(rumor);
		}
	}

	private static byte[] encode(Rumor rumor) {
		ByteArrayMessagePackOutput out = new ByteArrayMessagePackOutput();
		new MessageWriter(out).rumor(rumor);
		return out.toByteArray();
	}

	private static List<Rumor> rumors() {
		List<Rumor> rumors = new ArrayList<>();
		for (String host : List.of("10.0.0.1", "a".repeat(26), "a".repeat(27))) {
			for (long incarnation : new long[] { 1, 127, 128, 192 }) {
				for (double timeToLive : new double[] { -33, -1, 0, 0.5, 127, 128 }) {
					Rumor rumor = new Rumor(MemberUri.of(host, 3301), MemberStatus.ALIVE, incarnation, null,
							timeToLive);
					rumors.addAll(List.of(rumor, rumor.withPayload(EncodedPayload.EMPTY), rumor.withBootId(7)));
				}
			}
		}
		return rumors;
	}

}
