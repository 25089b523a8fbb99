package io.membership.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The command line for a small child JVM with this JVM's class path.
 *
 * @param prefix an optional wrapper command
 * @param environment additional environment variables
 * @param options the JVM options
 * @param mainClass the main class
 * @param arguments the program arguments
 */
public record JavaCommand(List<String> prefix, Map<String, String> environment, List<String> options,
		Class<?> mainClass, List<String> arguments) {

	private static final List<String> SMALL = List.of("-Xmx64m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

	/** The class path of a child, unless the option {@code -cp} replaces it. */
	public static final String CLASS_PATH = System.getProperty("surefire.test.class.path",
			System.getProperty("java.class.path"));

	/** Returns the command that starts a main class with a heap of 64 MB. */
	public static JavaCommand of(Class<?> mainClass, Object... arguments) {
		return new JavaCommand(List.of(), Map.of(), SMALL, mainClass,
				Arrays.stream(arguments).map(Object::toString).toList());
	}

	/** Appends JVM options. A later option overrides an earlier one. */
	public JavaCommand withOptions(String... more) {
		return new JavaCommand(this.prefix, this.environment, joined(this.options, List.of(more)), this.mainClass,
				this.arguments);
	}

	/** Appends program arguments. */
	public JavaCommand withArguments(Object... more) {
		return new JavaCommand(this.prefix, this.environment, this.options, this.mainClass,
				joined(this.arguments, Arrays.stream(more).map(Object::toString).toList()));
	}

	/**
	 * Prepends a wrapper command. The wrapper must start the JVM with {@code exec}, so
	 * that the JVM keeps the wrapper's process ID.
	 */
	public JavaCommand withPrefix(List<String> outer) {
		return new JavaCommand(joined(outer, this.prefix), this.environment, this.options, this.mainClass,
				this.arguments);
	}

	/** Adds an environment variable. */
	public JavaCommand withVariable(String name, String value) {
		Map<String, String> variables = new HashMap<>(this.environment);
		variables.put(name, value);
		return new JavaCommand(this.prefix, Map.copyOf(variables), this.options, this.mainClass, this.arguments);
	}

	/** Starts the process and passes its output lines to the consumer. */
	public ChildProcess start(Consumer<String> lines) throws IOException {
		List<String> command = new ArrayList<>(this.prefix);
		command.add(ProcessHandle.current().info().command().orElse("java"));
		command.addAll(List.of("-cp", CLASS_PATH));
		command.addAll(this.options);
		command.add(this.mainClass.getName());
		command.addAll(this.arguments);
		ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
		builder.environment().putAll(this.environment);
		return ChildProcess.of(builder.start(), lines);
	}

	private static List<String> joined(List<String> first, List<String> second) {
		List<String> all = new ArrayList<>(first);
		all.addAll(second);
		return List.copyOf(all);
	}

}
