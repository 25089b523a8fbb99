package io.membership.spring.boot.autoconfigure;

import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a key under a wrong name never leaves a node unencrypted. */
@ExtendWith(OutputCaptureExtension.class)
class IgnoredKeyTests {

	private static final String SECRET = "base64:c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0AAA=";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties());

	@ParameterizedTest
	@ValueSource(strings = { "membership.encryption-key", "membership.encrypton.key", "membership.encryption.password",
			"membership.cluster-cookie", "spring.membership.encryption.key", "membership.cluster-key",
			"membership.security.key", "membership.encryption.shared-key", "membership.encryption.key-file",
			"membership.key", "membership.cookie", "membership.encryption" })
	void startupFailsAndNamesTheRightProperty(String name, CapturedOutput output) {
		this.runner.withPropertyValues(name + "=" + SECRET)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll(name, "Set 'membership.encryption.key'")
				.hasMessageNotContaining(SECRET));
		assertThat(output).doesNotContain(SECRET);
	}

	@Test
	void environmentVariableWithAPassphraseFailsStartup() {
		this.runner
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new SystemEnvironmentPropertySource("variables",
						Map.of("MEMBERSHIP_ENCRYPTIONKEY", "correct-horse-battery-staple"))))
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("MEMBERSHIP_ENCRYPTIONKEY"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.encryption-key=", "membership.encryption-key=${unset:}",
			"membership.encryption.key-size=256", "membership.cookie=SESSION", "membership.key=gold",
			"membership.card.encryption-key=a", "membership.encryption-key=a membership.encryption.key=" + SECRET,
			"membership.encryption-key=a membership.encryption.cipher=none membership.encryption.key=" + SECRET })
	void startsIfNoKeyIsIgnored(String properties) {
		this.runner.withPropertyValues(properties.split(" ")).run((context) -> assertThat(context).hasNotFailed());
	}

}
