package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an application without jobs does not load {@link FormerHolderRetryGuard}.
 * Spring Boot's {@code FilteredClassLoader} would not hide a library from this module.
 */
class FormerHolderRetryGuardTests {

	@Test
	void postProcessorLoadsWithoutSpringTx() throws Exception {
		List<URL> urls = new ArrayList<>();
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
			if (!new File(entry).getName().matches("spring-(tx|jdbc)-.*")) {
				urls.add(new File(entry).toURI().toURL());
			}
		}
		try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new),
				ClassLoader.getPlatformClassLoader())) {
			assertThat(loader.getResource("org/springframework/dao/DataAccessException.class")).isNull();
			assertThat(Class.forName(ExclusiveBeanPostProcessor.class.getName(), true, loader).getDeclaredMethods())
				.isNotEmpty();
		}
	}

}
