package io.membership.spring.boot.autoconfigure.event;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.spring.boot.event.ClusterEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.util.ClassUtils;

/**
 * The types of this application that are made of events of others, by their names. They
 * are looked for when the first such event arrives, so that the start takes no longer for
 * it. Thread-safe.
 */
final class EventTypes {

	/** Lists the types where they cannot be looked for: in a native image. */
	static final String LIST = "META-INF/membership/cluster-events";

	private static final Logger logger = LoggerFactory.getLogger(EventTypes.class);

	private static final String DEAF = "This instance does not hear a type of events: {}";

	private final ApplicationContext context;

	private @Nullable Map<String, Class<?>> types;

	EventTypes(ApplicationContext context) {
		this.context = context;
	}

	/** Returns the annotation of a type, or {@code null} if it has none of its own. */
	static @Nullable ClusterEvent annotation(Class<?> type) {
		return MergedAnnotations.from(type)
			.get(ClusterEvent.class)
			.synthesize((annotation) -> annotation.isPresent())
			.orElse(null);
	}

	/** Returns the type with a name, or {@code null} if this application has none. */
	synchronized @Nullable Class<?> get(String name) {
		if (this.types == null) {
			this.types = find();
		}
		return this.types.get(name);
	}

	private Map<String, Class<?>> find() {
		Map<String, Class<?>> found = new HashMap<>();
		for (String className : AotDetector.useGeneratedArtifacts() ? listed()
				: scan(this.context.getAutowireCapableBeanFactory(), this.context.getEnvironment(), this.context)) {
			Class<?> type = load(className);
			String name = (type != null) ? name(type) : null;
			if (type != null && name != null) {
				add(found, name, type);
			}
		}
		return found;
	}

	private static void add(Map<String, Class<?>> found, String name, Class<?> type) {
		Class<?> other = found.putIfAbsent(name, type);
		if (other != null) {
			logger.error("Two types have the name '{}'. What others publish becomes a {}, and never a {}", name,
					other.getName(), type.getName());
		}
	}

	/** Returns a type, or {@code null} if something is missing that it needs. */
	private @Nullable Class<?> load(String className) {
		try {
			return ClassUtils.resolveClassName(className, this.context.getClassLoader());
		}
		catch (IllegalArgumentException | IllegalStateException ex) {
			logger.error(DEAF, className, ex);
			return null;
		}
	}

	/** Returns the name of a type, or {@code null} if it is a bad one. */
	private @Nullable String name(Class<?> type) {
		ClusterEvent annotation = annotation(type);
		try {
			return (annotation != null) ? EventName.of(type, annotation, this.context.getEnvironment()).name() : null;
		}
		catch (IllegalArgumentException | IllegalStateException ex) {
			logger.error(DEAF, type.getName(), ex);
			return null;
		}
	}

	private List<String> listed() {
		Resource list = this.context.getResource("classpath:" + LIST);
		try {
			return list.exists()
					? list.getContentAsString(StandardCharsets.UTF_8).lines().filter(this::isScanned).toList()
					: List.of();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** In tests the list has the types of other contexts, too. */
	private boolean isScanned(String className) {
		return AutoConfigurationPackages.has(this.context) && AutoConfigurationPackages.get(this.context)
			.stream()
			.anyMatch((name) -> className.startsWith(name + "."));
	}

	/** Returns the names of the annotated classes in the application's packages. */
	static List<String> scan(BeanFactory beanFactory, Environment environment, @Nullable ResourceLoader loader) {
		if (!AutoConfigurationPackages.has(beanFactory)) {
			return List.of();
		}
		ClassPathScanningCandidateComponentProvider scanner = new ClassPathScanningCandidateComponentProvider(false,
				environment);
		scanner.setResourceLoader(loader);
		scanner.addIncludeFilter(new AnnotationTypeFilter(ClusterEvent.class));
		return AutoConfigurationPackages.get(beanFactory)
			.stream()
			.flatMap((name) -> scanner.findCandidateComponents(name).stream())
			.map(BeanDefinition::getBeanClassName)
			.distinct()
			.sorted()
			.toList();
	}

}
