package io.membership.spring.boot.autoconfigure.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.membership.MemberPayloadChangedEvent;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.FinishedJvm;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for {@link ExitCodeKeeper}. */
class ExitCodeKeeperTests {

	private final Set<Thread> earlierKeepers = keepers();

	private final CompletableFuture<Set<Thread>> keepersAtEvent = new CompletableFuture<>();

	private final CompletableFuture<Set<Thread>> keepersAtDestruction = new CompletableFuture<>();

	/** The listener is registered as early as Spring Boot's for its keep-alive thread. */
	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties())
		.withInitializer((context) -> context.addApplicationListener((event) -> {
			if (event instanceof ContextClosedEvent) {
				this.keepersAtEvent.complete(newKeepers());
			}
		}))
		.withBean(DisposableBean.class, () -> () -> this.keepersAtDestruction.complete(newKeepers()));

	@Test
	void threadKeepsTheJvmRunningOnlyWhileAListenerEndsTheApplication() {
		this.runner.withBean(Closer.class).run((context) -> {
			context.getBean(Membership.class).setPayload("stop", true);

			Set<Thread> keepers = this.keepersAtDestruction.get(1, TimeUnit.MINUTES);
			assertThat(keepers).hasSize(1);
			assertThat(this.keepersAtEvent).isCompletedWithValue(keepers);
			await().atMost(Duration.ofMinutes(1)).until(() -> newKeepers().isEmpty());
		});
	}

	@Test
	void ordinaryShutdownDoesNotDelayTheJvm() {
		this.runner.run((context) -> assertThat(context).hasNotFailed());
		assertThat(this.keepersAtEvent).isCompletedWithValue(Set.of());
	}

	@Test
	@Tag("slow")
	void processEndsWithTheListenersExitCode(@TempDir Path directory) throws IOException, InterruptedException {
		FinishedJvm jvm = FinishedJvm.run(Application.class, directory);
		assertThat(jvm.exitCode()).as(jvm.output()).isEqualTo(4);
	}

	private Set<Thread> newKeepers() {
		Set<Thread> keepers = new HashSet<>(keepers());
		keepers.removeAll(this.earlierKeepers);
		return keepers;
	}

	private static Set<Thread> keepers() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().equals("membership-exit") && !thread.isDaemon())
			.collect(Collectors.toSet());
	}

	record Closer(ApplicationContext context) {

		@EventListener
		void on(MemberPayloadChangedEvent event) {
			if (event.member().payload().containsKey("stop")) {
				SpringApplication.exit(this.context);
			}
		}

	}

	@ImportAutoConfiguration(MembershipAutoConfiguration.class)
	record Application(ApplicationContext context) {

		static void main() {
			new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(LoopbackCluster.properties("spring.main.keep-alive=true"))
				.run()
				.getBean(Membership.class)
				.setPayload("stop", true);
		}

		@EventListener
		void on(MemberPayloadChangedEvent event) {
			if (event.member().payload().containsKey("stop")) {
				System.exit(SpringApplication.exit(this.context, () -> 4));
			}
		}

	}

}
