package io.membership.docs;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks whether an artifact is a module of this project or is on the test class path.
 */
final class ClassPath {

	private static final String OURS = "io.membership";

	private ClassPath() {
	}

	static List<Path> elements() {
		return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).map(Path::of).toList();
	}

	/** Whether the artifact is available. An empty version matches any version. */
	static boolean has(String group, String artifact, String version) {
		if (group.equals(OURS)) {
			return isModule(":" + artifact) && (version.isEmpty() || version.equals(Pom.root().getVersion()));
		}
		Path directory = Path.of(group.replace('.', '/'), artifact);
		return elements().stream()
			.filter((element) -> element.getNameCount() > directory.getNameCount() + 2)
			.filter((element) -> element.getParent().getParent().endsWith(directory))
			.anyMatch((element) -> version.isEmpty() || element.getParent().endsWith(version));
	}

	/**
	 * Whether a module has this path, or this artifact ID in the form {@code
	 * :artifactId}.
	 */
	static boolean isModule(String name) {
		return Pom.modules()
			.stream()
			.anyMatch((module) -> name.equals(module) || name.equals(":" + Path.of(module).getFileName()));
	}

}
