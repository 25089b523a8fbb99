package io.membership.benchmark;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Loads the explanations for missed benchmark goals. They are kept in a separate Markdown
 * file, so that they survive when the report is regenerated. Each heading is a goal's key
 * in {@link PerformanceGoals}.
 */
final class MissedGoalExplanations {

	private static final String FILE = "explanations.md";

	private static final String HEADING = "## ";

	private final Map<String, String> texts;

	private MissedGoalExplanations(Map<String, String> texts) {
		this.texts = texts;
	}

	/** Loads the explanations from the class path. */
	static MissedGoalExplanations load() {
		try (InputStream content = MissedGoalExplanations.class.getResourceAsStream(FILE)) {
			if (content == null) {
				throw new IllegalStateException(FILE + " is missing");
			}
			return parse(new String(content.readAllBytes(), StandardCharsets.UTF_8));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Parses explanations, ignoring the text before the first heading.
	 */
	static MissedGoalExplanations parse(String markdown) {
		Map<String, String> texts = new LinkedHashMap<>();
		String[] parts = ("\n" + markdown).split("\n" + HEADING, -1);
		for (int i = 1; i < parts.length; i++) {
			String[] lines = parts[i].split("\n", 2);
			texts.put(lines[0].strip(), (lines.length > 1) ? lines[1].strip() : "");
		}
		return new MissedGoalExplanations(texts);
	}

	/** Returns the explanation for a goal, or an empty string. */
	String of(String goal) {
		return this.texts.getOrDefault(goal, "");
	}

}
