package io.membership.spring.boot.autoconfigure.internal.property;

import io.membership.SocketBindException;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.util.ClassUtils;

/**
 * An {@link AbstractFailureAnalyzer} for {@link SocketBindException}.
 */
final class SocketBindFailureAnalyzer extends AbstractFailureAnalyzer<SocketBindException> {

	private static final boolean TESTING = ClassUtils.isPresent("org.springframework.test.context.TestContext",
			SocketBindFailureAnalyzer.class.getClassLoader());

	/** Contexts of earlier tests are cached, and each of them has a node. */
	private static final String FOR_TESTS = " In tests, where contexts are kept for later ones,"
			+ " add 'io.membership:membership-spring-boot-starter-test': it gives each a free port.";

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, SocketBindException cause) {
		String reason = reason(cause);
		if (cause.isAddressUnusable()) {
			return new FailureAnalysis("The UDP socket could not be bound to 'membership.address': " + reason + ".",
					"Set 'membership.address' to an address of this host, or remove it to bind all of them.", cause);
		}
		return new FailureAnalysis(
				"UDP port " + cause.port() + " ('membership.port') could not be bound: " + reason + ".",
				"Stop the process that uses the port, set 'membership.port' to another one (0 for any free port),"
						+ " or set 'membership.port-auto-increment' to true to take the next free one."
						+ (TESTING ? FOR_TESTS : ""),
				cause);
	}

	private static String reason(SocketBindException exception) {
		Throwable cause = exception.getCause();
		return (cause != null && cause.getMessage() != null) ? cause.getMessage() : String.valueOf(cause);
	}

}
