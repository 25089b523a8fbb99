package io.membership.wire;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class MessageFormatTests {

	@Test
	void everyFirstByteHasTheFormatAndTypeOfTheReferenceImplementation() {
		for (int first = 0; first < 256; first++) {
			MessageFormat format = MessageFormat.of((byte) first);
			org.msgpack.core.MessageFormat expected = org.msgpack.core.MessageFormat.valueOf((byte) first);

			assertThat(format.name().replaceAll("TRUE|FALSE", "BOOLEAN")).isEqualTo(expected.name());
			if (format != MessageFormat.NEVER_USED) {
				assertThat(format.type().name()).isEqualTo(expected.getValueType().name());
			}
		}
	}

	@Test
	void unusedFirstByteHasNoType() {
		assertThatExceptionOfType(MessagePackException.class).isThrownBy(MessageFormat.NEVER_USED::type);
	}

}
