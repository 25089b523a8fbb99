package io.membership.spring.boot.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The result of a main class that has run in its own JVM, with this JVM's class path.
 *
 * @param output the standard output and the standard error
 */
public record FinishedJvm(int exitCode, String output) {

	/**
	 * Runs a main class, and fails unless it exits within two minutes.
	 * @param directory the directory that gets the log file
	 */
	public static FinishedJvm run(Class<?> mainClass, Path directory) throws IOException, InterruptedException {
		Path log = directory.resolve("log");
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), mainClass.getName())
			.redirectErrorStream(true)
			.redirectOutput(log.toFile())
			.start();
		try {
			assertThat(process.waitFor(Duration.ofMinutes(2))).as("The JVM has exited").isTrue();
			return new FinishedJvm(process.exitValue(), Files.readString(log));
		}
		finally {
			process.destroyForcibly();
		}
	}

}
