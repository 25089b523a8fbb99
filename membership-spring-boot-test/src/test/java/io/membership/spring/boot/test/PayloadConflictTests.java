package io.membership.spring.boot.test;

import java.util.Map;

import io.membership.Membership;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the test kit may write the metadata entries of features.
 */
@ExtendWith(OutputCaptureExtension.class)
class PayloadConflictTests {

	@Test
	void onlyWritesFromOutsideTheTestKitAreReported(CapturedOutput output) {
		try (Membership node = Membership.builder().advertise("localhost", 3301).build()) {
			node.ownership("reminders").takePart();
			node.setPayload("ownership", null);
			assertThat(output).doesNotContain("key=ownership");
			// With a method reference, the caller is not in the test kit's package.
			Map.of("ownership", "team-a").forEach(node::setPayload);
			assertThat(output).contains("key=ownership");
		}
	}

}
