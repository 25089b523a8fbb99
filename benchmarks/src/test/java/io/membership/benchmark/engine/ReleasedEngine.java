package io.membership.benchmark.engine;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.Membership;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;

/**
 * Starts child JVMs in which the latest release replaces the current engine.
 */
public final class ReleasedEngine {

	/** The commit of {@code compatibility/membership-core.jar}. */
	public static final String BUILD = "3414fb0f";

	/** The system property with the path of the released jar. */
	public static final String JAR_PROPERTY = "membership.benchmark.release";

	/** The path of the released jar, relative to this module. */
	public static final String DEFAULT_JAR = "../compatibility/membership-core.jar";

	private ReleasedEngine() {
	}

	static Path jar() {
		return Path.of(System.getProperty(JAR_PROPERTY, DEFAULT_JAR)).toAbsolutePath().normalize();
	}

	/** Starts a command as {@link JavaCommand#start} does, but with the released jar. */
	public static ChildProcess start(JavaCommand java, Consumer<String> lines) throws IOException {
		List<String> command = new ArrayList<>(java.prefix());
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(java.options());
		command.addAll(List.of("-cp", classPath(), java.mainClass().getName()));
		command.addAll(java.arguments());
		ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
		builder.environment().putAll(java.environment());
		return ChildProcess.of(builder.start(), lines);
	}

	/**
	 * Returns this JVM's class path with the released jar in place of the current engine.
	 * The position stays the same, so that both engines load their classes equally fast.
	 */
	static String classPath() throws IOException {
		Path current = currentEngine();
		List<Path> entries = Stream
			.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
				.split(File.pathSeparator, -1))
			.filter((entry) -> !entry.isEmpty())
			.map((entry) -> Path.of(entry).toAbsolutePath().normalize())
			.toList();
		if (!entries.contains(current)) {
			throw new IOException("The engine cannot be replaced, because the class path does not list " + current);
		}
		return entries.stream()
			.map((entry) -> (entry.equals(current) ? jar() : entry).toString())
			.collect(Collectors.joining(File.pathSeparator));
	}

	static Path currentEngine() throws IOException {
		try {
			return Path.of(Membership.class.getProtectionDomain().getCodeSource().getLocation().toURI());
		}
		catch (URISyntaxException ex) {
			throw new IOException("The location of the current engine is not a valid URI", ex);
		}
	}

}
