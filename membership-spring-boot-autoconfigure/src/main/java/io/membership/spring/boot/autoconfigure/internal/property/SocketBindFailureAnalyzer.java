package io.membership.spring.boot.autoconfigure.internal.property;

import io.membership.SocketBindException;
import io.membership.support.manual.Manual;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * An {@link AbstractFailureAnalyzer} that reports why the node could not bind its UDP
 * socket, and which property to change.
 */
final class SocketBindFailureAnalyzer extends AbstractFailureAnalyzer<SocketBindException> {

	private static final boolean SPRING_TEST_PRESENT = ClassUtils
		.isPresent("org.springframework.test.context.TestContext", SocketBindFailureAnalyzer.class.getClassLoader());

	/**
	 * An additional hint for tests. Spring caches the contexts of earlier tests, and the
	 * node of each cached context keeps its port.
	 */
	private static final String TEST_HINT = " In tests, a cached application context may hold the port."
			+ " Add 'io.membership:membership-spring-boot-starter-test', which gives each context a free port.";

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, SocketBindException cause) {
		String reason = reason(cause);
		if (cause.isAddressUnusable()) {
			return new FailureAnalysis("The UDP socket could not be bound to 'membership.address': " + reason + ".",
					"Set 'membership.address' to an address of this host, or remove it to bind all addresses.", cause);
		}
		return new FailureAnalysis(
				"UDP port " + cause.port() + " ('membership.port') could not be bound: "
						+ StringUtils.trimTrailingCharacter(reason, '.') + ".",
				"Stop the process that uses the port, set 'membership.port' to another port (0 for any free port),"
						+ " or set 'membership.port-auto-increment' to true to use the next free port."
						+ (SPRING_TEST_PRESENT ? TEST_HINT : "") + " A seed needs a fixed port. "
						+ Manual.see("reference/members.md#run-several-nodes-on-a-host-or-none"),
				cause);
	}

	private static String reason(SocketBindException exception) {
		Throwable cause = exception.getCause();
		return (cause != null && cause.getMessage() != null) ? cause.getMessage() : String.valueOf(cause);
	}

}
