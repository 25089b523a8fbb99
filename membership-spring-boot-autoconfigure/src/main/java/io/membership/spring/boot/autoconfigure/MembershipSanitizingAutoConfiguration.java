package io.membership.spring.boot.autoconfigure;

import io.membership.spring.boot.autoconfigure.internal.actuator.EncryptionKeySanitizingFunction;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that keeps encryption keys out of
 * endpoints, also where this node is switched off.
 */
@AutoConfiguration
@ConditionalOnClass(SanitizingFunction.class)
public final class MembershipSanitizingAutoConfiguration {

	@Bean("membership.encryptionKeySanitizingFunction")
	EncryptionKeySanitizingFunction membershipEncryptionKeySanitizingFunction(ConfigurableEnvironment environment) {
		return new EncryptionKeySanitizingFunction(environment);
	}

}
