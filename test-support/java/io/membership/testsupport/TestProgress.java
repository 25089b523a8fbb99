package io.membership.testsupport;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Shows on the console that a long module is making progress. The build sets the property
 * {@code tests.progress} to the module's name whenever it hides the test classes.
 * Thread-safe.
 */
public final class TestProgress implements AfterEachCallback {

	private static final Duration PERIOD = Duration.ofSeconds(30);

	/** Surefire redirects {@code System.err} to a file, but not the process's stream. */
	private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true,
			StandardCharsets.UTF_8);

	private final String module = System.getProperty("tests.progress", "");

	private long printedAt = System.nanoTime();

	@Override
	public synchronized void afterEach(ExtensionContext context) {
		if (!this.module.isEmpty() && System.nanoTime() - this.printedAt >= PERIOD.toNanos()) {
			this.printedAt = System.nanoTime();
			CONSOLE.println("[INFO] The tests of " + this.module + " have reached "
					+ context.getRequiredTestClass().getSimpleName());
		}
	}

}
