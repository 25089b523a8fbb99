package io.membership;

import java.nio.charset.StandardCharsets;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link MemberUri#writeTo} and {@link MemberUri#isWritten} for IPv4 addresses.
 */
class MemberUriEncodingTests {

	@Test
	void everyPortIsWrittenAsItsDecimalNumber() {
		for (int port = 1; port <= MemberUri.MAX_PORT; port++) {
			assertThat(MemberUri.of("10.0.0.1", port)).hasToString("10.0.0.1:" + port);
		}
	}

	@Test
	void changeOfAnyBitIsDetected() {
		for (String text : List.of("0.0.0.0:1", "255.255.255.255:65535", "10.200.3.45:80", "192.1.68.7:3301")) {
			MemberUri uri = MemberUri.parse(text);
			byte[] ascii = text.getBytes(StandardCharsets.US_ASCII);
			assertThat(uri.isWritten(ascii, 0, ascii.length)).as(text).isTrue();
			assertThat(uri.isWritten(ascii, 0, ascii.length - 1)).as(text).isFalse();
			for (int bit = 0; bit < ascii.length * Byte.SIZE; bit++) {
				byte[] changed = ascii.clone();
				changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
				assertThat(uri.isWritten(changed, 0, changed.length)).as("%s, bit %d", text, bit).isFalse();
			}
		}
	}

}
