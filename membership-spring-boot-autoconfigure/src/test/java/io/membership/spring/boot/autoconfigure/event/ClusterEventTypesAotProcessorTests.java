package io.membership.spring.boot.autoconfigure.event;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.FakeEventCluster;
import io.membership.spring.boot.autoconfigure.event.MembershipClusterEventAutoConfigurationTests.Packages;
import io.membership.spring.boot.autoconfigure.event.MembershipClusterEventAutoConfigurationTests.StockCounted;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.aot.generate.GeneratedFiles.Kind;
import org.springframework.aot.generate.GenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.aot.AbstractAotProcessor.Settings;
import org.springframework.context.aot.ContextAotProcessor;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link ClusterEventTypesAotProcessor}.
 */
@Tag("slow")
class ClusterEventTypesAotProcessorTests {

	private RuntimeHints hints = new RuntimeHints();

	@Test
	void writesTheEventTypesAndTheirHints(@TempDir Path directory) throws Exception {
		process(Application.class, directory);
		assertThat(Files.readAllLines(directory.resolve(ClusterEventTypeRegistry.INDEX_RESOURCE)))
			.contains(StockCounted.class.getName());
		assertThat(RuntimeHintsPredicates.resource().forResource(ClusterEventTypeRegistry.INDEX_RESOURCE))
			.accepts(this.hints);
		assertThat(
				RuntimeHintsPredicates.reflection().onMethodInvocation(StockCounted.class.getDeclaredMethod("count")))
			.accepts(this.hints);
	}

	@Test
	void testContextsShareOneIndex() throws IOException {
		InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
		files.addResourceFile(ClusterEventTypeRegistry.INDEX_RESOURCE, "com.example.OfAnotherContext");
		GenerationContext generation = mock();
		given(generation.getGeneratedFiles()).willReturn(files);
		given(generation.getRuntimeHints()).willReturn(this.hints);
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		context.register(Application.class);
		context.refreshForAotProcessing(this.hints);

		new ClusterEventTypesAotProcessor().processAheadOfTime(context.getBeanFactory()).applyTo(generation, mock());

		assertThat(files.getGeneratedFileContent(Kind.RESOURCE, ClusterEventTypeRegistry.INDEX_RESOURCE).lines())
			.contains("com.example.OfAnotherContext", StockCounted.class.getName());
	}

	@Test
	void writesNothingWithoutANode(@TempDir Path directory) {
		process(Packages.class, directory);
		assertThat(directory.resolve(ClusterEventTypeRegistry.INDEX_RESOURCE)).doesNotExist();
	}

	private void process(Class<?> application, Path directory) {
		new Processor(application,
				Settings.builder()
					.sourceOutput(directory)
					.resourceOutput(directory)
					.classOutput(directory)
					.groupId("com.example")
					.artifactId("application")
					.build())
			.process();
	}

	@Configuration(proxyBeanMethods = false)
	@Import(Packages.class)
	@ImportAutoConfiguration(MembershipClusterEventAutoConfiguration.class)
	static class Application {

		@Bean
		Membership node() {
			return new FakeEventCluster().join();
		}

	}

	private final class Processor extends ContextAotProcessor {

		private Processor(Class<?> application, Settings settings) {
			super(application, settings);
		}

		@Override
		protected GenericApplicationContext prepareApplicationContext(Class<?> application) {
			AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
			context.register(application);
			return context;
		}

		@Override
		protected void writeHints(RuntimeHints written) {
			ClusterEventTypesAotProcessorTests.this.hints = written;
		}

	}

}
