package io.membership.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.membership.process.JavaCommand;

/**
 * A simulated host: a network namespace with private replacements for files in {@code
 * /etc}.
 *
 * @param namespace the name of the namespace
 * @param address the host's IP address
 */
public record NamespaceHost(String namespace, String address) {

	/** Runs {@code ip} in this namespace. */
	void ip(String... arguments) throws IOException {
		List<String> command = new ArrayList<>(List.of("ip", "-n", this.namespace));
		command.addAll(List.of(arguments));
		SystemCommand.run(command);
	}

	/** Runs {@code nft} in this namespace. */
	void nft(String commands) throws IOException {
		SystemCommand.run(Stream.concat(prefix().stream(), Stream.of("nft", commands)).toList());
	}

	/** Wraps a command so that it runs on this host. */
	public JavaCommand on(JavaCommand command) {
		return command.withPrefix(prefix());
	}

	/** Returns the prefix that runs a command on this host. */
	public List<String> prefix() {
		return List.of("ip", "netns", "exec", this.namespace);
	}

	/**
	 * Overrides an existing file in {@code /etc} for processes that start on this host
	 * later.
	 */
	void writeFile(String name, String content) throws IOException {
		Files.createDirectories(files());
		Files.writeString(files().resolve(name), content);
	}

	void removeFiles() throws IOException {
		if (Files.exists(files())) {
			try (Stream<Path> all = Files.list(files())) {
				for (Path file : all.toList()) {
					Files.delete(file);
				}
			}
			Files.delete(files());
		}
	}

	private Path files() {
		return Path.of("/etc/netns", this.namespace);
	}

}
