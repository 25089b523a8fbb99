package io.membership.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out who holds a UDP port, which only Linux tells. Without {@link CloseOnExec}, a
 * command that the virtual machine itself starts keeps the port after the node's process
 * has ended.
 */
final class PortHolders {

	private static final Path PROCESSES = Path.of("/proc");

	private PortHolders() {
	}

	/** Returns a failure that says who has the port, if that is known and not Java. */
	static BindException explain(BindException failure, int port) {
		try {
			Set<String> sockets = sockets(Set.of(port), "udp", "udp6");
			List<String> holders = new ArrayList<>();
			for (Path process : sockets.isEmpty() ? List.<Path>of() : entries(PROCESSES)) {
				if (!descriptors(process, sockets).isEmpty()) {
					if (Files.readString(process.resolve("maps"), StandardCharsets.ISO_8859_1).contains("/libjvm.so")) {
						return failure;
					}
					holders.add(process.getFileName() + " (" + Files.readString(process.resolve("comm")).strip() + ")");
				}
			}
			return holders.isEmpty() ? failure : explained(failure, holders);
		}
		catch (IOException | RuntimeException ex) {
			return failure;
		}
	}

	private static BindException explained(BindException failure, List<String> holders) {
		BindException explained = new BindException(failure.getMessage() + " by process " + String.join(", ", holders)
				+ ". A command of -XX:OnOutOfMemoryError or -XX:OnError inherits the socket of the JVM that ran it."
				+ " If this is one, end it; then let it close its file descriptors first,"
				+ " use -XX:+ExitOnOutOfMemoryError instead, or run Java 22 or newer");
		explained.initCause(failure);
		return explained;
	}

	/** Returns the file descriptors by which this process holds some ports. */
	static List<Integer> ownDescriptors(Set<Integer> ports) throws IOException {
		return descriptors(PROCESSES.resolve("self"), sockets(ports, "udp", "udp6", "tcp", "tcp6"));
	}

	private static List<Integer> descriptors(Path process, Set<String> sockets) {
		return entries(process.resolve("fd")).stream()
			.filter((file) -> sockets.contains(target(file)))
			.map((file) -> Integer.valueOf(file.getFileName().toString()))
			.toList();
	}

	/** In these tables the second field is the local address, and the tenth the inode. */
	private static Set<String> sockets(Set<Integer> ports, String... protocols) throws IOException {
		List<String> suffixes = ports.stream().map(":%04X"::formatted).toList();
		Set<String> sockets = new HashSet<>();
		for (String protocol : protocols) {
			Path table = PROCESSES.resolve("net").resolve(protocol);
			if (Files.isReadable(table)) {
				Files.readAllLines(table)
					.stream()
					.map((line) -> line.strip().split(" +", -1))
					.filter((fields) -> suffixes.stream().anyMatch(fields[1]::endsWith))
					.forEach((fields) -> sockets.add("socket:[" + fields[9] + "]"));
			}
		}
		return sockets;
	}

	/**
	 * Returns those that are numbers; none if the process has ended, or is another
	 * user's.
	 */
	private static List<Path> entries(Path directory) {
		try (Stream<Path> all = Files.list(directory)) {
			return all.filter((entry) -> Character.isDigit(entry.getFileName().toString().charAt(0))).toList();
		}
		catch (IOException | UncheckedIOException ex) {
			return List.of();
		}
	}

	private static String target(Path descriptor) {
		try {
			return Files.readSymbolicLink(descriptor).toString();
		}
		catch (IOException ex) {
			return "";
		}
	}

}
