package io.membership.spring.boot.autoconfigure.internal;

/**
 * Identifies the build of this library. Maven fills in the values. Unlike a manifest,
 * constants remain correct in a shaded jar and in a native image.
 */
public final class LibraryBuild {

	/** The version of the Maven artifacts. */
	public static final String VERSION = "${project.version}";

	/** The abbreviated Git commit, or "unknown" for a build without Git. */
	public static final String COMMIT = "${Build-Commit}";

	private LibraryBuild() {
	}

}
