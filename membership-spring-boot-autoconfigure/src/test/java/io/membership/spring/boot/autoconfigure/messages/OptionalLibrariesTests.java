package io.membership.spring.boot.autoconfigure.messages;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.messages.ClusterTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compiles and runs an application on a class path that lacks optional libraries. Spring
 * Boot's {@code FilteredClassLoader} would not hide them from this library's own classes.
 */
@Tag("slow")
class OptionalLibrariesTests {

	private static final String REQUIRED = "classes|membership-.*|jspecify.*|slf4j-api.*|commons-logging.*|jackson-.*"
			+ "|micrometer-(observation|commons).*|spring-(core|beans|aop|context|expression|boot|boot-autoconfigure)-\\d.*";

	@TempDir
	private Path directory;

	@Test
	void worksWithNeitherReactorNorSpringMvc() throws Exception {
		run("", "topic", "topic.name()");
	}

	@Test
	void worksWithOnlyReactor() throws Exception {
		run("|reactor-core.*|reactive-streams.*", "topic.reactor()", "topic.reactor().flux().subscribe()");
	}

	@Test
	void worksWithOnlySpringMvc() throws Exception {
		run("|spring-web(mvc)?-\\d.*|tomcat-embed-core.*", "topic.webMvc()", "topic.webMvc().sseEmitter()");
	}

	private void run(String optional, String factory, String use) throws Exception {
		List<String> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.filter((entry) -> new File(entry).getName().matches(REQUIRED + optional))
			.toList();
		Path source = Files.writeString(this.directory.resolve("Application.java"), source(factory, use));
		ByteArrayOutputStream errors = new ByteArrayOutputStream();
		int status = ToolProvider.getSystemJavaCompiler()
			.run(null, null, errors, "-proc:none", "-cp", String.join(File.pathSeparator, classPath),
					source.toString());
		assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
		List<URL> urls = new ArrayList<>(List.of(this.directory.toUri().toURL()));
		for (String entry : classPath) {
			urls.add(Path.of(entry).toUri().toURL());
		}
		ClassLoader previous = Thread.currentThread().getContextClassLoader();
		try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new),
				ClassLoader.getPlatformClassLoader())) {
			Thread.currentThread().setContextClassLoader(loader);
			Callable<?> application = (Callable<?>) loader.loadClass("Application").getConstructor().newInstance();
			assertThat(application.call()).asString().startsWith("hello: ").contains("spring-boot-starter-webflux");
		}
		finally {
			Thread.currentThread().setContextClassLoader(previous);
		}
	}

	private static String source(String factory, String use) {
		return """
				import io.membership.spring.boot.messages.*;
				import org.springframework.context.annotation.AnnotationConfigApplicationContext;

				public class Application implements java.util.concurrent.Callable<Object> {
					public Object call() throws Exception {
						try (var node = io.membership.Membership.builder().bindAddress("127.0.0.1").advertisedHost("127.0.0.1")
								.port(0).allowUnprotectedMessages(true).start(); var context = new AnnotationConfigApplicationContext()) {
							context.getBeanFactory().registerSingleton("node", node);
							context.getBeanFactory().registerSingleton("json", new tools.jackson.databind.json.JsonMapper());
							context.register(io.membership.spring.boot.autoconfigure.messages.MembershipMessagesAutoConfiguration.class);
							context.refresh();
							ClusterMessages messages = context.getBean(ClusterMessages.class);
							ClusterTopic<String> topic = messages.topic("news", String.class);
							Object stream = %s;
							for (Object api : new Object[] { messages, topic, stream }) {
								for (var method : api.getClass().getMethods()) {
									method.toGenericString();
								}
								api.getClass().getDeclaredMethods();
								api.getClass().getDeclaredFields();
							}
							%s;
							var received = new java.util.concurrent.CompletableFuture<String>();
							topic.subscribe((value, sender) -> received.complete(value));
							topic.publish("hello");
							try {
								return topic.webFlux();
							}
							catch (IllegalStateException ex) {
								return received.join() + ": " + ex.getMessage();
							}
						}
					}
				}
				"""
			.formatted(factory, use);
	}

}
