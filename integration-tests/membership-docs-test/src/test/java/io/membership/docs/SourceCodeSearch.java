package io.membership.docs;

import java.nio.file.Path;
import java.util.List;

/**
 * Searches the project's Java sources.
 */
final class SourceCodeSearch {

	private static final List<String> MAIN = PomChecker.modules()
		.stream()
		.flatMap((module) -> DocumentationFiles.under(module + "/src/main/java", ".java").stream())
		.map((file) -> DocumentationFiles.read(file).replaceAll("\"\\s*\\+\\s*\"", ""))
		.toList();

	private SourceCodeSearch() {
	}

	/**
	 * Whether the main sources contain the text, after joining concatenated string
	 * literals.
	 */
	static boolean containsText(String text) {
		return MAIN.stream().anyMatch((source) -> source.contains(text));
	}

	/**
	 * Whether the test class exists and declares the method. An empty method name checks
	 * only the class.
	 */
	static boolean containsTest(String name, String method) {
		return PomChecker.modules()
			.stream()
			.flatMap((module) -> DocumentationFiles.under(module + "/src/test/java", "/" + name + ".java").stream())
			.anyMatch((file) -> method.isEmpty() || declares(file, method));
	}

	private static boolean declares(Path file, String method) {
		return DocumentationFiles.read(file).contains(" " + method + "(");
	}

}
