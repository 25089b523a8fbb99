package io.membership.spring.boot.test.cache;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

/**
 * Loads the core and the auto-configuration of a release. Spring and the classes of the
 * tests are shared with the current code.
 */
public final class ReleasedStarterClassLoader extends URLClassLoader {

	public static final ReleasedStarterClassLoader LATEST = new ReleasedStarterClassLoader("membership-core.jar",
			"membership-spring-boot-autoconfigure.jar");

	private ReleasedStarterClassLoader(String core, String autoConfiguration) {
		super(new URL[] { jar(core), jar(autoConfiguration) }, ReleasedStarterClassLoader.class.getClassLoader());
	}

	private static URL jar(String name) {
		try {
			return Path.of("..", "..", "tests", "compatibility", name).toRealPath().toUri().toURL();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
		synchronized (getClassLoadingLock(name)) {
			Class<?> loaded = findLoadedClass(name);
			if (loaded != null) {
				return loaded;
			}
			return (findResource(name.replace('.', '/') + ".class") != null) ? findClass(name)
					: super.loadClass(name, resolve);
		}
	}

	/** Spring reads the annotations of a configuration from its class file. */
	@Override
	public @Nullable URL getResource(String name) {
		URL own = findResource(name);
		return (own != null) ? own : super.getResource(name);
	}

}
