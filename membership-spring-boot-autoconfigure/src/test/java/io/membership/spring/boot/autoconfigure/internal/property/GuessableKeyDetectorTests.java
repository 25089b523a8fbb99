package io.membership.spring.boot.autoconfigure.internal.property;

import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class GuessableKeyDetectorTests {

	@ParameterizedTest
	@ValueSource(strings = { "$CLUSTER_KEY", "$(CLUSTER_KEY)", "%CLUSTER_KEY%", "$env:CLUSTER_KEY", "{{ .Values.key }}",
			"((cluster-key))", "@cluster.key@", "<your key here>", "{cipher}0123456789abcdef", "ENC(0123456789abcdef)",
			"vault:secret/data/shop#key", "op://shop/cluster/key", "arn:aws:secretsmanager:shop",
			"/run/secrets/cluster", "C:\\keys\\cluster", "file:cluster-key", "SHOP_CLUSTER_KEY" })
	void referenceIsReportedWithoutItsText(String key) {
		assertThat(GuessableKeyDetector.findProblem(key)).contains("reference").doesNotContain(key);
	}

	@ParameterizedTest
	@ValueSource(strings = { "correct-Horse-71$battery", "$7fGh2kLq9ZxTw4m", "/Qx7/aB3dE9fGh2kLq9ZxTw4m",
			"three words: and more" })
	void passphraseIsNotReported(String key) {
		assertThat(GuessableKeyDetector.findProblem(key)).isNull();
	}

	/** Uses Tarantool's cipher, which derives no key from the passphrase. */
	@Test
	void applicationStartsAndWarnsOfAShortKeyAndOfForeignNames(CapturedOutput output) {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
			.withPropertyValues("membership.address=127.0.0.1", "membership.port=0", "membership.encryption.key=qzj",
					"membership.encryption.cipher=aes-256-cbc", "membership.k=5", "membership.ACK_TIMEOUT_SECONDS=1")
			.run((context) -> assertThat(context).hasNotFailed());

		assertThat(output)
			.contains("fewer than 12 characters", "'membership.indirect-probes'", "'membership.ack-timeout'")
			.doesNotContain("qzj");
	}

}
