package io.membership.spring.boot.autoconfigure;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a key under a wrong name never leaves a node unencrypted. */
@ExtendWith(OutputCaptureExtension.class)
class IgnoredKeyTests {

	private static final String SECRET = "correct-horse-battery-staple-and-more";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties());

	@ParameterizedTest
	@ValueSource(strings = { "membership.encryption-key", "membership.encrypton.key", "membership.encryption.password",
			"membership.cluster-cookie", "spring.membership.encryption.key" })
	void startupFailsAndNamesTheRightProperty(String name, CapturedOutput output) {
		this.runner.withPropertyValues(name + "=" + SECRET)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll(name, "Set 'membership.encryption.key'")
				.hasMessageNotContaining(SECRET));
		assertThat(output).doesNotContain(SECRET);
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.encryption-key=", "membership.card.encryption-key=a",
			"membership.encryption-key=a membership.encryption.key=" + SECRET,
			"membership.encryption-key=a membership.encryption.cipher=none membership.encryption.key=" + SECRET })
	void startsIfNoKeyIsIgnored(String properties) {
		this.runner.withPropertyValues(properties.split(" ")).run((context) -> assertThat(context).hasNotFailed());
	}

}
