package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.env.MapPropertySource;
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

	@ParameterizedTest
	@ValueSource(
			strings = { "MEMBERSHIP_ENCRYPTON_KEY", "MEMBERSHIP_ENCRYPTIONKEY", "SERVER_MEMBERSHIP_ENCRYPTION_KEY" })
	void misspelledVariableIsRejected(String name) {
		addVariable(name);
		assertRejects(name);
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "membership.key", "encryption.key", "membership.encryption.value", "spring.membership.key" })
	void passphraseIsRejectedAlthoughAMisplacedPropertyReadsIt(String reader) {
		addVariable("MEMBERSHIP_CLUSTER_KEY");
		this.environment.setProperty(reader, "${MEMBERSHIP_CLUSTER_KEY}");
		assertRejects("MEMBERSHIP_CLUSTER_KEY");
	}

	@Test
	void propertyBesideAnEmptyGroupMayBeReadByTheKeyOfAnotherSource() {
		this.environment.withProperty("membership.encryption", "").setProperty("membership.cluster-key", PASSPHRASE);
		this.environment.getPropertySources()
			.addFirst(
					new MapPropertySource("profile", Map.of("membership.encryption.key", "${membership.cluster-key}")));
		assertThatNoException().isThrownBy(() -> IgnoredKeyCheck.checkBesideEmptyGroups(this.environment));
	}

	@Test
	void rawKeyIsRejectedAlthoughAMisplacedPropertyReadsIt() {
		this.environment.setProperty("membership.cluster-key", "base64:" + "A".repeat(43) + "=");
		this.environment.setProperty("membrship.key", "${membership.cluster-key}");
		assertRejects("membership.cluster-key");
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.encrypt.passphrase", "membership.encryption.secret", "membership.gossip-key",
			"membership.aes-key-path", "membership.shared-keys[0]", "spring.cloud.membership.encryption.key",
			"membership.encryption.password", "membership.cluster-cookie", "membership.cluster-key",
			"membership.security.key", "membership.encryption.shared-key", "membership.encryption.key-file" })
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

	@ParameterizedTest
	@ValueSource(strings = { "membership.advertise.encryption.key", "membership.payload.encryption.key",
			"membership.membership.encryption.key", "membership.dashboard.encryption.keys[0]",
			"management.membership.encryption.key", "server.membership.encryption.keys",
			"logging.membership.encryption.key", "info.membership.encryption.key",
			"spring.application.membership.encryption.key" })
	void keyAtAnotherLevelOfTheStarterOrOfSpringBootIsRejected(String name) {
		this.environment.setProperty(name, PASSPHRASE);
		assertRejects(name);
	}

	@ParameterizedTest
	@ValueSource(strings = { "shop.membership.encryption.key", "membership-cards.encryption.key", "encryption.key",
			"spring.datasource.encryption.key", "springfield.membership.encryption.key",
			"membership.card.encryption-key", "membership.payload.encryption_key", "membership.keys[0]",
			"management.membership.encryption.key-size", "membership.encryption.key-size", "membership.cookie",
			"membership.key" })
	void propertyOfTheApplicationIsAccepted(String name) {
		this.environment.setProperty(name, PASSPHRASE);
		assertAccepts();
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.key", "membership.keys[0]", "membership.cookie", "membership.encryption" })
	void rawKeyUnderAnAmbiguousNameIsRejected(String name) {
		this.environment.setProperty(name, "base64:AAAA");
		assertRejects(name);
	}

	@Test
	void passphraseBesideAnEmptyGroupIsRejected() {
		this.environment.withProperty("membership.encryption", "").setProperty("membership.key", PASSPHRASE);
		assertRejects("membership.key");
	}

	@Test
	void variableThatMayBeTheApplicationsIsRejectedOnlyWithARawKey() {
		addVariable("MEMBERSHIP_CARD_ENCRYPTION_KEY");
		assertAccepts();
		this.environment.getPropertySources()
			.addFirst(new SystemEnvironmentPropertySource("raw",
					Map.of("MEMBERSHIP_CARD_ENCRYPTION_KEY", "base64:AAAA")));
		assertRejects("MEMBERSHIP_CARD_ENCRYPTION_KEY");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "${unset:}" })
	void emptyValueIsAccepted(String value) {
		this.environment.withProperty("membership.encryption-key", value)
			.setProperty("server.membership.encryption.key", value);
		assertAccepts();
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
