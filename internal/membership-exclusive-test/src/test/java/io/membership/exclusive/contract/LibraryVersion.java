package io.membership.exclusive.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/**
 * The version of the library that an {@link ContractApplication} runs.
 */
enum LibraryVersion {

	/** The release without a run history, from the directory {@code compatibility}. */
	RELEASED(
			new URLClassLoader(
					new URL[] { jar("membership-core"), jar("membership-spring-boot-autoconfigure"),
							LibraryVersion.class.getProtectionDomain().getCodeSource().getLocation() },
					new LibrariesOnly())),

	CURRENT(LibraryVersion.class.getClassLoader());

	@SuppressWarnings("ImmutableEnumChecker") // Loading a class does not change a version
	final ClassLoader loader;

	LibraryVersion(ClassLoader loader) {
		this.loader = loader;
	}

	private static URL jar(String module) {
		try {
			return Path.of("../../compatibility", module + ".jar").toRealPath().toUri().toURL();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Returns this version's class of the same name. */
	Class<?> load(Class<?> type) {
		return ClassUtils.resolveClassName(type.getName(), this.loader);
	}

	LibraryVersion other() {
		return (this == RELEASED) ? CURRENT : RELEASED;
	}

	/**
	 * Hides this project's classes and exposes the rest, so that both versions share
	 * Spring and the JDBC drivers.
	 */
	private static final class LibrariesOnly extends ClassLoader {

		LibrariesOnly() {
			super(LibrariesOnly.class.getClassLoader());
		}

		@Override
		protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
			if (name.startsWith("io.membership.")) {
				throw new ClassNotFoundException(name);
			}
			return super.loadClass(name, resolve);
		}

		@Override
		public @Nullable URL getResource(String name) {
			return name.startsWith("io/membership/") ? null : super.getResource(name);
		}

	}

}
