package io.membership.spring.boot.autoconfigure.internal;

import io.membership.support.manual.Manual;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Fails startup on a Spring Boot version older than 4.0, before a missing class causes a
 * {@link NoClassDefFoundError}. This class may use only API that Spring Boot 3 also has.
 * <p>
 * The check ignores {@code membership.enabled}, because the auto-configurations for
 * {@code @Exclusive} and {@code @OwnerOnly} apply even if that property is false.
 */
public final class SpringBootVersionVerifier
		implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

	private final @Nullable String version;

	SpringBootVersionVerifier() {
		this(SpringBootVersion.getVersion());
	}

	SpringBootVersionVerifier(@Nullable String version) {
		this.version = version;
	}

	/**
	 * Returns whether the Spring Boot version on the class path is supported.
	 * @return {@code false} if startup is going to fail
	 */
	public static boolean isSupported() {
		return isSupported(SpringBootVersion.getVersion());
	}

	/**
	 * Returns whether a version is supported. An unknown version is accepted, because
	 * repackaging a jar can remove its version information.
	 */
	private static boolean isSupported(@Nullable String version) {
		return version == null || !version.matches("[123]\\..*");
	}

	/** Runs as soon as logging is configured, so that the failure report is printed. */
	@Override
	public int getOrder() {
		return LoggingApplicationListener.DEFAULT_ORDER + 1;
	}

	@Override
	public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
		if (!isSupported(this.version)) {
			throw new UnsupportedVersionException("The membership starter requires Spring Boot 4.0 or later,"
					+ " but this application uses Spring Boot " + this.version + ".");
		}
	}

	/**
	 * Thrown if Spring Boot is too old. The message includes the suggested fix, because
	 * test reports show only the exception and not the failure analyzer's output.
	 */
	static final class UnsupportedVersionException extends IllegalStateException {

		private static final long serialVersionUID = 1L;

		private static final String ACTION = "Upgrade to Spring Boot 4.0 or later. To stay on this version, replace the membership "
				+ "starters with io.membership:membership-core and declare a Membership bean. Setting "
				+ "membership.enabled=false does not skip this check. " + Manual.see("plain-java.md#spring-boot-3");

		private final String description;

		UnsupportedVersionException(String description) {
			super(description + " " + ACTION);
			this.description = description;
		}

	}

	/** Prints the failure as a description and an action instead of a stack trace. */
	static final class Analyzer extends AbstractFailureAnalyzer<UnsupportedVersionException> {

		@Override
		protected FailureAnalysis analyze(Throwable rootFailure, UnsupportedVersionException cause) {
			return new FailureAnalysis(cause.description, UnsupportedVersionException.ACTION, cause);
		}

	}

}
