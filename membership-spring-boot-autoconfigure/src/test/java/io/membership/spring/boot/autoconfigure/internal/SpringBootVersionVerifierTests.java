package io.membership.spring.boot.autoconfigure.internal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for {@link SpringBootVersionVerifier}. The script {@code .ci/consumers} also
 * starts a real Spring Boot 3 application.
 */
@ExtendWith(OutputCaptureExtension.class)
class SpringBootVersionVerifierTests {

	@ParameterizedTest
	@ValueSource(strings = { "2.7.18", "3.5.16" })
	void olderVersionFailsStartupEvenIfMembershipIsDisabled(String version, CapturedOutput output) {
		assertThatIllegalStateException().isThrownBy(() -> application(version).run("--membership.enabled=false"))
			.withMessageContainingAll("requires Spring Boot 4.0", "uses Spring Boot " + version, "membership-core");
		assertThat(output).contains("APPLICATION FAILED TO START", "uses Spring Boot " + version);
	}

	@ParameterizedTest
	@NullSource
	@ValueSource(strings = { "4.0.0", "5.0.0-M1", "10.0.0" })
	void newerOrUnknownVersionStarts(String version) {
		assertThatNoException().isThrownBy(() -> application(version).run().close());
	}

	@Test
	void everyApplicationIsVerified() {
		assertThat(new SpringApplication(Object.class).getListeners())
			.hasAtLeastOneElementOfType(SpringBootVersionVerifier.class);
	}

	private static SpringApplication application(String version) {
		SpringApplication application = new SpringApplication(Object.class);
		application.setWebApplicationType(WebApplicationType.NONE);
		application.addListeners(new SpringBootVersionVerifier(version));
		return application;
	}

}
