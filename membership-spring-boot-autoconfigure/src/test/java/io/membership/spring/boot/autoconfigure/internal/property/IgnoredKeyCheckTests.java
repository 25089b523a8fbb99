package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Tests which properties {@link IgnoredKeyCheck} takes for the encryption key. */
class IgnoredKeyCheckTests {

	private static final String PASSPHRASE = "correct-horse";

	private final MockEnvironment environment = new MockEnvironment();

	@ParameterizedTest
	@ValueSource(strings = { "membership.encrypton.key", "membership.encryption.kye", "membership.encyption.keys" })
	void misspelledNameIsRejected(String name) {
		this.environment.setProperty(name, PASSPHRASE);
		assertRejects(name);
	}

	@Test
	void misspelledVariableIsRejected() {
		addVariable("MEMBERSHIP_ENCRYPTON_KEY");
		assertRejects("MEMBERSHIP_ENCRYPTON_KEY");
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.encrypt.passphrase", "membership.encryption.secret", "membership.gossip-key",
			"membership.aes-key-path", "membership.shared-keys[0]", "spring.cloud.membership.encryption.key" })
	void otherNameForTheKeyIsRejected(String name) {
		this.environment.setProperty(name, PASSPHRASE);
		assertRejects(name);
	}

	@ParameterizedTest
	@ValueSource(strings = { "\ufeffmembership.encryption.key", "membership.encryption.key\u00a0" + PASSPHRASE })
	void rightNameWithAnInvisibleCharacterIsRejected(String name) {
		this.environment.setProperty(name, PASSPHRASE);
		assertRejects("membership.encryption.key");
	}

	@Test
	void ambiguousNameIsRejectedOnlyWithARawKey() {
		this.environment.withProperty("membership.secret", "${secret}").setProperty("secret", PASSPHRASE);
		assertAccepts();
		this.environment.setProperty("secret", "base64:AAAA");
		assertRejects("membership.secret");
	}

	@Test
	void misspellingOfAnotherPropertyIsAccepted() {
		this.environment.setProperty("membership.encryption.ciper", "none");
		assertAccepts();
	}

	@Test
	void rightNameIsAccepted() {
		this.environment.setProperty("membership.encryption.key", PASSPHRASE);
		addVariable("MEMBERSHIP_ENCRYPTION_KEY");
		assertAccepts();
	}

	private void addVariable(String name) {
		this.environment.getPropertySources()
			.addLast(new SystemEnvironmentPropertySource("variables", Map.of(name, PASSPHRASE)));
	}

	private void assertRejects(String name) {
		assertThatExceptionOfType(InvalidMembershipPropertyException.class)
			.isThrownBy(() -> IgnoredKeyCheck.check(this.environment))
			.withMessageContaining(name)
			.withMessageNotContaining(PASSPHRASE);
	}

	private void assertAccepts() {
		assertThatNoException().isThrownBy(() -> IgnoredKeyCheck.check(this.environment));
	}

}
