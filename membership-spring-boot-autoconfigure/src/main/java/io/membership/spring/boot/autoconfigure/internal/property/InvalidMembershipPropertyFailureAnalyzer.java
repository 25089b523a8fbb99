package io.membership.spring.boot.autoconfigure.internal.property;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/**
 * An {@link AbstractFailureAnalyzer} for {@link InvalidMembershipPropertyException}. Goes
 * before that of Spring Boot for whatever cannot be bound, which knows no remedy.
 */
@Order(0)
final class InvalidMembershipPropertyFailureAnalyzer
		extends AbstractFailureAnalyzer<InvalidMembershipPropertyException> {

	private final @Nullable Environment environment;

	InvalidMembershipPropertyFailureAnalyzer(@Nullable Environment environment) {
		this.environment = environment;
	}

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, InvalidMembershipPropertyException cause) {
		String value = (cause.getValue() != null) ? cause.getValue().toString() : null;
		StringBuilder description = new StringBuilder("Property '").append(cause.getName()).append("' is invalid:");
		description.append(String.format("%n%n"));
		if (value != null) {
			description.append(String.format("    Value: %s%n", value(cause.getName(), value)));
		}
		Origin origin = origin(cause.getName());
		if (origin == null) {
			// All elements of a list may be one value, separated by commas
			origin = origin(cause.getName().replaceFirst("\\[\\d+]$", ""));
		}
		if (origin != null) {
			description.append(String.format("    Origin: %s%n", origin));
		}
		// Whatever else is wrong with a value that is not what was typed, this is why
		Spelling.Flaw distortion = (value != null) ? Spelling.distortion(value) : null;
		description.append("    Reason: ").append((distortion != null) ? distortion.reason() : cause.getReason());
		return new FailureAnalysis(description.toString(),
				(distortion != null) ? distortion.remedy() : cause.getRemedy(), cause);
	}

	/** Returns a value as it is written: a duration may lack its unit. */
	private String value(String property, String value) {
		String written = (this.environment != null && value.matches("\\d+ms")) ? this.environment.getProperty(property)
				: null;
		return value.equals(written + "ms") ? written + " (which is " + value + ")" : Spelling.visible(value);
	}

	private @Nullable Origin origin(String property) {
		if (this.environment instanceof ConfigurableEnvironment configurable) {
			for (PropertySource<?> source : configurable.getPropertySources()) {
				Origin origin = OriginLookup.getOrigin(source, property);
				if (origin != null) {
					return origin;
				}
			}
		}
		return null;
	}

}
