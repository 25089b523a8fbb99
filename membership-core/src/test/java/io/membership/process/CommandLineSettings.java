package io.membership.process;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Settings with defaults, parsed from {@code name=value} arguments.
 */
public final class CommandLineSettings {

	private final Map<String, String> values;

	/** Creates settings with their default values. */
	public CommandLineSettings(Map<String, String> defaults) {
		this.values = new HashMap<>(defaults);
	}

	/**
	 * Applies the arguments, ignoring those without an equals sign.
	 * @throws IllegalArgumentException if a name is unknown
	 */
	public CommandLineSettings read(String... arguments) {
		Arrays.stream(arguments).filter((argument) -> argument.contains("=")).forEach((argument) -> {
			String[] parts = argument.split("=", 2);
			if (this.values.replace(parts[0], parts[1]) == null) {
				throw new IllegalArgumentException(
						"Unknown setting '" + parts[0] + "'. Use one of " + this.values.keySet());
			}
		});
		return this;
	}

	/** Returns the value of a setting. */
	public String text(String name) {
		return this.values.getOrDefault(name, "");
	}

	/** Returns the value of an integer setting. */
	public int number(String name) {
		return Integer.parseInt(text(name));
	}

	/** Whether a setting is {@code on}. */
	public boolean isOn(String name) {
		return text(name).equals("on");
	}

	/** Returns the values of a comma-separated setting. */
	public List<String> list(String name) {
		return text(name).isEmpty() ? List.of() : Arrays.asList(text(name).split(",", -1));
	}

	@Override
	public String toString() {
		return this.values.toString();
	}

}
