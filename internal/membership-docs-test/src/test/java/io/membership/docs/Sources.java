package io.membership.docs;

import java.nio.file.Path;
import java.util.List;

/**
 * Searches the project's Java sources.
 */
final class Sources {

	private static final List<String> MAIN = Pom.modules()
		.stream()
		.flatMap((module) -> Documents.below(module + "/src/main/java", ".java").stream())
		.map((file) -> Documents.read(file).replaceAll("\"\\s*\\+\\s*\"", ""))
		.toList();

	private Sources() {
	}

	/**
	 * Whether the main sources contain the text, after joining concatenated string
	 * literals.
	 */
	static boolean say(String text) {
		return MAIN.stream().anyMatch((source) -> source.contains(text));
	}

	/**
	 * Whether the test class exists and declares the method. An empty method name checks
	 * only the class.
	 */
	static boolean haveTest(String name, String method) {
		return Pom.modules()
			.stream()
			.flatMap((module) -> Documents.below(module + "/src/test/java", "/" + name + ".java").stream())
			.anyMatch((file) -> method.isEmpty() || declares(file, method));
	}

	private static boolean declares(Path file, String method) {
		return Documents.read(file).contains(" " + method + "(");
	}

}
