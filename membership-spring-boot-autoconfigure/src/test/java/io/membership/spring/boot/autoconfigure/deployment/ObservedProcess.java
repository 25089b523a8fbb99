package io.membership.spring.boot.autoconfigure.deployment;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import static org.awaitility.Awaitility.await;

/**
 * A child process whose output goes to a log file and to a listener, line by line.
 */
final class ObservedProcess {

	/** How long a start or a shutdown may take on a slow, loaded machine. */
	static final Duration TIMEOUT = Duration.ofMinutes(5);

	private final Process process;

	private final Thread reader;

	ObservedProcess(List<String> command, Path log, Consumer<String> listener) throws IOException {
		Files.createDirectories(log.getParent());
		this.process = new ProcessBuilder(command).redirectErrorStream(true).start();
		// An interrupted build must not leave the process running
		Runtime.getRuntime().addShutdownHook(new Thread(this.process::destroyForcibly));
		this.reader = new Thread(() -> read(log, listener), log.getFileName().toString());
		this.reader.setDaemon(true);
		this.reader.start();
	}

	private void read(Path log, Consumer<String> listener) {
		try (BufferedReader output = this.process.inputReader(StandardCharsets.UTF_8);
				PrintWriter file = new PrintWriter(Files.newBufferedWriter(log), true)) {
			output.lines().forEach((line) -> {
				file.println(line);
				listener.accept(line);
			});
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	boolean hasExited() {
		return !this.process.isAlive() && !this.reader.isAlive();
	}

	/** Sends SIGTERM. Unlike the process, its handle leaves the output open. */
	void stop() {
		this.process.toHandle().destroy();
		awaitExit();
	}

	/** Sends SIGKILL. */
	void kill() {
		this.process.toHandle().destroyForcibly();
		awaitExit();
	}

	/** Returns the exit status. A process that exceeds the timeout is killed. */
	int awaitExit() {
		try {
			await("the exit of the process with " + this.reader.getName()).atMost(TIMEOUT).until(this::hasExited);
			return this.process.exitValue();
		}
		finally {
			this.process.destroyForcibly();
		}
	}

}
