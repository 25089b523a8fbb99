package io.membership.spring.boot.autoconfigure.event;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.generate.GeneratedFiles.FileHandler;
import org.springframework.aot.generate.GeneratedFiles.Kind;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.InputStreamSource;
import org.springframework.util.ClassUtils;

/**
 * Lists the types of events for a native image, which cannot look for them, and lets
 * Jackson read and write them there.
 */
final class EventTypesAotProcessor implements BeanFactoryInitializationAotProcessor {

	@Override
	public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
			ConfigurableListableBeanFactory beanFactory) {
		if (beanFactory.getBeanNamesForType(EventSender.class, true, false).length == 0) {
			return null;
		}
		List<String> types = EventTypes.scan(beanFactory, beanFactory.getBean(Environment.class), null);
		return types.isEmpty() ? null : (context, code) -> {
			context.getGeneratedFiles().handleFile(Kind.RESOURCE, EventTypes.LIST, (file) -> add(types, file));
			RuntimeHints hints = context.getRuntimeHints();
			hints.resources().registerPattern(EventTypes.LIST);
			for (String type : types) {
				new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(),
						ClassUtils.resolveClassName(type, beanFactory.getBeanClassLoader()));
			}
		};
	}

	/** The contexts of all tests share one list. */
	private static void add(List<String> types, FileHandler file) throws IOException {
		Set<String> all = new TreeSet<>(types);
		InputStreamSource earlier = file.getContent();
		if (earlier != null) {
			try (InputStream content = earlier.getInputStream()) {
				new String(content.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(all::add);
			}
		}
		file.override(new ByteArrayResource(String.join("\n", all).getBytes(StandardCharsets.UTF_8)));
	}

}
