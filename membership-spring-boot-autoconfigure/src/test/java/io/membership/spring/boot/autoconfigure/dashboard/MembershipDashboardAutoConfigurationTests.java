package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.List;

import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.MembershipHistoryAutoConfiguration;
import io.membership.spring.boot.autoconfigure.MembershipLifecycle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.web.servlet.function.RouterFunction;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MembershipDashboardAutoConfiguration}.
 */
class MembershipDashboardAutoConfigurationTests {

	private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(MembershipAutoConfiguration.class,
			MembershipHistoryAutoConfiguration.class, MembershipDashboardAutoConfiguration.class);

	private final WebApplicationContextRunner contextRunner = new WebApplicationContextRunner()
		.withConfiguration(CONFIGURATIONS)
		.withPropertyValues(LoopbackCluster.properties());

	@Test
	void isDisabledByDefault() {
		this.contextRunner.run((context) -> assertThat(context).doesNotHaveBean(DashboardEventStream.class)
			.doesNotHaveBean(RouterFunction.class));
	}

	@Test
	void isConfiguredWhenEnabled() {
		this.contextRunner.withPropertyValues("membership.dashboard.enabled=true").run((context) -> {
			assertThat(context).hasSingleBean(DashboardEventStream.class);
			assertThat(context.getBean(DashboardEventStream.class).isRunning()).isTrue();
			assertThat(context).hasSingleBean(RouterFunction.class);
		});
	}

	@Test
	void feedIsNotDelayedByApplicationListeners() {
		this.contextRunner.withPropertyValues("membership.dashboard.enabled=true")
			.run((context) -> assertThat(context.getBean(DashboardEventStream.class).isPrompt()).isTrue());
	}

	@ParameterizedTest
	@CsvSource({ "/mesh, /mesh", "mesh/, /mesh", "/ops/mesh/, /ops/mesh", "'', /membership", "/, ''" })
	void normalizesSlashesInPath(String configured, String path) {
		assertThat(DashboardPath.of(configured).value()).isEqualTo(path);
	}

	@ParameterizedTest
	@ValueSource(strings = { "/mesh/*", "/{mesh}", "/my mesh", "http://example.com/mesh", "/a//b", "/ops/../mesh", "//",
			"${MESH_PATH}" })
	void invalidPathFailsStartup(String path) {
		this.contextRunner.withPropertyValues("membership.dashboard.enabled=true", "membership.dashboard.path=" + path)
			.run((context) -> assertThat(context).hasFailed()
				.getFailure()
				.hasStackTraceContaining("membership.dashboard.path")
				.hasStackTraceContaining("such as /cluster"));
	}

	@Test
	void feedStopsAfterNodeLeavesAndBeforeGracefulShutdown() {
		this.contextRunner.withPropertyValues("membership.dashboard.enabled=true").run((context) -> {
			int phase = context.getBean(DashboardEventStream.class).getPhase();
			assertThat(phase).isLessThan(context.getBean(MembershipLifecycle.class).getPhase())
				.isGreaterThan(WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE);
		});
	}

	@Test
	void backsOffWithoutMembership() {
		this.contextRunner.withPropertyValues("membership.dashboard.enabled=true", "membership.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(DashboardEventStream.class));
	}

	@Test
	void backsOffWithoutWebStack() {
		new ApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackCluster.properties("membership.dashboard.enabled=true"))
			.withClassLoader(new FilteredClassLoader("jakarta.servlet", "org.springframework.web"))
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(DashboardEventStream.class));
	}

	@Test
	void isConfiguredInReactiveApplication() {
		new ReactiveWebApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackCluster.properties("membership.dashboard.enabled=true"))
			.run((context) -> assertThat(context).hasSingleBean(DashboardEventStream.class)
				.hasSingleBean(org.springframework.web.reactive.function.server.RouterFunction.class));
	}

	@Test
	void nativeImagesContainTheFiles() {
		RuntimeHints hints = new RuntimeHints();
		new DashboardAsset.Hints().registerHints(hints, null);
		String folder = DashboardAsset.class.getPackageName().replace('.', '/');
		assertThat(List.of("dashboard.html", "dashboard.css", "dashboard.js"))
			.allSatisfy((file) -> assertThat(RuntimeHintsPredicates.resource().forResource(folder + "/" + file))
				.accepts(hints));
	}

}
