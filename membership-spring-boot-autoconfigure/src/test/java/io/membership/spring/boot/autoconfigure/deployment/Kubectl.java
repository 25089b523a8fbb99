package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import org.springframework.util.Assert;

/**
 * Runs {@code kubectl}, always with an explicit context and namespace.
 *
 * @param context the context, which must not be empty: kubectl would use its default
 * @param namespace the namespace of all commands
 * @param logs the directory for the output
 */
record Kubectl(String context, String namespace, Path logs) {

	Kubectl {
		Assert.hasText(context, "The kubectl context must be named");
	}

	/** Runs a command, and returns its output. */
	List<String> run(String... arguments) throws IOException {
		List<String> output = new CopyOnWriteArrayList<>();
		if (start("kubectl", output::add, arguments).awaitExit() != 0) {
			throw new IOException("kubectl " + arguments[0] + " failed: " + String.join("\n", output));
		}
		return output;
	}

	/** Starts a command that keeps running. */
	ObservedProcess start(String logName, Consumer<String> listener, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(
				List.of("kubectl", "--context=" + this.context, "--namespace=" + this.namespace));
		command.addAll(List.of(arguments));
		return new ObservedProcess(command, this.logs.resolve(logName + ".log"), listener);
	}

}
