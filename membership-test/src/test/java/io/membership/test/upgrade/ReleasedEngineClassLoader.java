package io.membership.test.upgrade;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Loads an older release of membership-core from its jar. The tests call membership-core
 * the <em>engine</em>. The older engine can then run next to the current code on the same
 * virtual network.
 * <p>
 * The two versions cannot share classes, so an object that passes between them is wrapped
 * in a proxy. For example, the current version's {@code Platform} is passed to the older
 * engine as a proxy that implements the older {@code Platform} interface.
 */
public final class ReleasedEngineClassLoader extends URLClassLoader {

	private static final String PACKAGE_PREFIX = "io.membership.";

	/**
	 * Creates the class loader for one release.
	 * @param jar the jar of {@code membership-core}
	 * @param otherJars further jars of the same release
	 */
	public ReleasedEngineClassLoader(Path jar, Path... otherJars) throws IOException {
		super(jar.getFileName().toString(),
				new URL[] { jar.toUri().toURL(),
						UpgradeTestApplication.class.getProtectionDomain().getCodeSource().getLocation() },
				UpgradeTestApplication.class.getClassLoader());
		for (Path other : otherJars) {
			addURL(other.toUri().toURL());
		}
	}

	/** Returns class loaders for all releases, oldest first. */
	static List<ReleasedEngineClassLoader> all() throws IOException {
		List<ReleasedEngineClassLoader> engines = new ArrayList<>();
		try (Stream<Path> jars = Files.list(Path.of("..", "compatibility", "engines"))) {
			for (Path jar : jars.sorted().toList()) {
				engines.add(new ReleasedEngineClassLoader(jar));
			}
		}
		engines.add(new ReleasedEngineClassLoader(Path.of("..", "compatibility", "membership-core.jar")));
		return engines;
	}

	/**
	 * Loads the engine's classes from the release. Libraries and
	 * {@link VersionIndependentNode} are shared with the test.
	 */
	@Override
	protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
		if (!name.startsWith(PACKAGE_PREFIX) || name.equals(VersionIndependentNode.class.getName())) {
			return super.loadClass(name, resolve);
		}
		synchronized (getClassLoadingLock(name)) {
			Class<?> loaded = findLoadedClass(name);
			return (loaded != null) ? loaded : findClass(name);
		}
	}

	/**
	 * Starts the {@link UpgradeTestApplication} on this engine.
	 * @param platform the host, as a type of the current version
	 */
	VersionIndependentNode start(Object platform, String clusterName, String seed, String cipher, String key,
			Map<String, Object> payload, Consumer<String> onSuspicion) throws ReflectiveOperationException {
		Constructor<?> application = loadClass(UpgradeTestApplication.class.getName()).getConstructors()[0];
		return (VersionIndependentNode) application.newInstance(translate(platform, this), clusterName, seed, cipher,
				key, payload, onSuspicion);
	}

	/**
	 * Converts an object for use in another class loader. Records and lists are copied,
	 * and engine interfaces are proxied.
	 */
	private static @Nullable Object translate(@Nullable Object value, ClassLoader to)
			throws ReflectiveOperationException {
		if (value instanceof List<?> list) {
			Object[] translated = list.toArray();
			for (int i = 0; i < translated.length; i++) {
				translated[i] = translate(translated[i], to);
			}
			return List.of(translated);
		}
		if (value == null || interfaces(value.getClass()).noneMatch((type) -> isForeign(type, to))) {
			return (value instanceof Record && isForeign(value.getClass(), to))
					? copy(value, Class.forName(value.getClass().getName(), true, to)) : value;
		}
		if (Proxy.isProxyClass(value.getClass())
				&& Proxy.getInvocationHandler(value) instanceof CrossVersionHandler handler) {
			return handler.original;
		}
		Class<?>[] interfaces = interfaces(value.getClass()).filter((type) -> existsIn(type, to))
			.map((type) -> counterpart(type, to))
			.toArray(Class<?>[]::new);
		return Proxy.newProxyInstance(to, interfaces, new CrossVersionHandler(value));
	}

	private static Object copy(Object original, Class<?> type) throws ReflectiveOperationException {
		RecordComponent[] components = type.getRecordComponents();
		Class<?>[] types = new Class<?>[components.length];
		Object[] values = new Object[components.length];
		for (int i = 0; i < components.length; i++) {
			types[i] = components[i].getType();
			values[i] = original.getClass().getMethod(components[i].getName()).invoke(original);
		}
		return type.getConstructor(types).newInstance(values);
	}

	private static boolean isForeign(Class<?> type, ClassLoader to) {
		return type.getName().startsWith(PACKAGE_PREFIX) && type.getClassLoader() != to;
	}

	/** Returns the engine's interfaces that a class implements. */
	private static Stream<Class<?>> interfaces(Class<?> type) {
		Stream<Class<?>> inherited = Stream
			.concat(Stream.of(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
			.flatMap(ReleasedEngineClassLoader::interfaces);
		boolean isEngineInterface = type.isInterface() && type.getName().startsWith(PACKAGE_PREFIX);
		return (isEngineInterface ? Stream.concat(Stream.of(type), inherited) : inherited).distinct();
	}

	/** Returns whether a version has a type. An older release lacks newer interfaces. */
	private static boolean existsIn(Class<?> type, ClassLoader version) {
		try {
			version.loadClass(type.getName());
			return true;
		}
		catch (ClassNotFoundException ex) {
			return false;
		}
	}

	private static Class<?> counterpart(Class<?> type, ClassLoader to) {
		try {
			return type.getName().startsWith(PACKAGE_PREFIX) ? Class.forName(type.getName(), false, to) : type;
		}
		catch (ClassNotFoundException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Forwards calls to an object of another engine version, and converts arguments and
	 * results.
	 *
	 * @param original the object that receives the calls
	 */
	private record CrossVersionHandler(Object original) implements InvocationHandler {

		@Override
		public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
			ClassLoader targetLoader = this.original.getClass().getClassLoader();
			Class<?>[] types = Stream.of(method.getParameterTypes())
				.map((type) -> counterpart(type, targetLoader))
				.toArray(Class<?>[]::new);
			Object[] translated = (arguments != null) ? arguments.clone() : new Object[0];
			for (int i = 0; i < translated.length; i++) {
				translated[i] = translate(translated[i], targetLoader);
			}
			try {
				Object result = counterpart(method.getDeclaringClass(), targetLoader).getMethod(method.getName(), types)
					.invoke(this.original, translated);
				return translate(result, proxy.getClass().getClassLoader());
			}
			catch (InvocationTargetException ex) {
				throw ex.getCause();
			}
		}

	}

}
