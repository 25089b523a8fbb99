package io.membership.exclusive.troubles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import org.springframework.util.Assert;

/**
 * What troubles are made with.
 */
final class Commands {

	private Commands() {
	}

	static void run(String... command) {
		try {
			int status = new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
			Assert.state(status == 0, () -> "Failed: " + List.of(command));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Troubles of real processes last for a real time. */
	static void sleep(long millis) {
		try {
			Thread.sleep(millis);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
