package io.membership.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Runs short-lived system commands.
 */
final class SystemCommand {

	private SystemCommand() {
	}

	/**
	 * Runs a command and returns its output.
	 * @throws IOException if the command is missing or fails; the message includes its
	 * output
	 */
	static String run(List<String> command) throws IOException {
		Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
		process.getOutputStream().close();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
		int result = process.onExit().join().exitValue();
		if (result != 0) {
			throw new IOException(String.join(" ", command) + " failed with " + result + ": " + output);
		}
		return output;
	}

	static String run(String... command) throws IOException {
		return run(List.of(command));
	}

}
