package io.membership.spring.boot.autoconfigure.ownership;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.spring.boot.autoconfigure.FailingCommitTransactionManager;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.ownership.OwnerOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link OwnerOnlyStartupGate}, in a single-node cluster that has no owner
 * until the test lowers the minimum number of members.
 */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(60)
class OwnerOnlyStartupGateTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(MembershipAutoConfiguration.class, MembershipOwnershipAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties("membership.ownership.minimum-members=2",
				"membership.ownership.startup-timeout=1h"))
		.withBean(Jobs.class);

	@Test
	void startupCallsRunOnceOwnerIsKnown(CapturedOutput output) {
		this.contextRunner.withUserConfiguration(Scheduling.class).withBean(RefreshListener.class).run((context) -> {
			Jobs jobs = context.getBean(Jobs.class);
			CompletableFuture<String> subscription = jobs.poll().toFuture();
			assertThat(jobs.runs()).isEmpty();
			Ownership work = context.getBean(Membership.class).ownership("first");

			work.setMinimumMembers(1);

			assertThat(jobs.ask()).isEqualTo("answer");
			assertThat(subscription.get()).isEqualTo("polled");
			await().untilAsserted(
					() -> assertThat(jobs.runs()).containsExactlyInAnyOrder("daily", "listener", "interface"));
			await().until(() -> output.toString()
				.contains("Acquired ownership of an @OwnerOnly job or leader role: name=first"));
			work.withdraw();
			assertThat(jobs.ask()).as("later calls do not wait").isNull();
			await().until(() -> output.toString()
				.contains("Released ownership of an @OwnerOnly job or leader role: name=first"));
		});
	}

	@Test
	void callDuringBeanCreationWarnsOnce(CapturedOutput output) {
		this.contextRunner.withBean(EagerCaller.class)
			.run((_) -> assertThat(output).containsOnlyOnce(skipped("ask") + "The membership node starts only after"));
	}

	@Test
	void callIsSkippedAfterStartupTimeout(CapturedOutput output) {
		this.contextRunner.withPropertyValues("membership.ownership.startup-timeout=50ms").run((context) -> {
			assertThat(context.getBean(Jobs.class).ask()).isNull();
			assertThat(output).contains(skipped("ask") + "The previous owner may still be running the job",
					"'membership.ownership.minimum-members'");
		});
	}

	@Test
	void listenerRunsInPublishersTransaction() {
		this.contextRunner.withBean(Booking.class).run((context) -> {
			List<Thread> threads = new CopyOnWriteArrayList<>();
			lowerQuorumOnceThisThreadWaits(context.getBean(Membership.class));

			FailingCommitTransactionManager.run(null, () -> context.publishEvent(new Booked(threads)));

			assertThat(threads).containsExactly(Thread.currentThread());
		});
	}

	@Test
	void listenerWithAResultWaitsOnThePublishersThread() {
		this.contextRunner.withBean(Confirming.class).run((context) -> {
			List<Thread> threads = new CopyOnWriteArrayList<>();
			lowerQuorumOnceThisThreadWaits(context.getBean(Membership.class));

			context.publishEvent(new Booked(threads));

			assertThat(threads).containsExactly(Thread.currentThread());
		});
	}

	@Test
	void callOnAThreadOfTheNodeIsSkipped(CapturedOutput output) {
		this.contextRunner.run((context) -> {
			Jobs jobs = context.getBean(Jobs.class);
			List<Boolean> skips = new CopyOnWriteArrayList<>();
			context.getBean(Membership.class).ownership("first").addListener((_) -> skips.add(jobs.ask() == null));
			await().until(() -> skips.contains(true));
			assertThat(output).contains(skipped("ask") + "The call could not wait");
		});
	}

	@Test
	void doesNotBlockEventLoopOrShutdown(CapturedOutput output) {
		this.contextRunner.withUserConfiguration(Scheduling.class)
			.run((context) -> assertThat(
					Mono.fromCallable(context.getBean(Jobs.class)::ask).subscribeOn(Schedulers.single()).block())
				.isNull());

		assertThat(output).contains(skipped("ask") + "The call could not wait");
		await().until(() -> output.toString().contains(skipped("listen") + "The application has stopped"));
	}

	private static void lowerQuorumOnceThisThreadWaits(Membership node) {
		Thread caller = Thread.currentThread();
		new Thread(() -> {
			await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);
			node.ownership("first").setMinimumMembers(1);
		}).start();
	}

	private static String skipped(String method) {
		return "Jobs." + method + ", because no instance has been chosen to run 'first' yet. ";
	}

	@Configuration(proxyBeanMethods = false)
	@EnableScheduling
	static class Scheduling {

	}

	record Booked(List<Thread> threads) {

	}

	static class Booking {

		@EventListener
		@OwnerOnly("first")
		void on(Booked event) {
			event.threads().add(Thread.currentThread());
		}

	}

	static class Confirming {

		@EventListener
		@OwnerOnly("first")
		String on(Booked event) {
			event.threads().add(Thread.currentThread());
			return "confirmed";
		}

	}

	static class RefreshListener implements ApplicationListener<ContextRefreshedEvent> {

		private final Jobs jobs;

		RefreshListener(Jobs jobs) {
			this.jobs = jobs;
		}

		@Override
		@OwnerOnly("first")
		public void onApplicationEvent(ContextRefreshedEvent event) {
			this.jobs.runs().add("interface");
		}

	}

	static class EagerCaller {

		EagerCaller(Jobs jobs) {
			jobs.ask();
			jobs.ask();
		}

	}

	static class Jobs {

		private final List<String> runs = new CopyOnWriteArrayList<>();

		List<String> runs() {
			return this.runs;
		}

		@Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
		@OwnerOnly("first")
		void daily() {
			this.runs.add("daily");
		}

		@EventListener(ContextRefreshedEvent.class)
		@OwnerOnly("first")
		void listen() {
			this.runs.add("listener");
		}

		@OwnerOnly("first")
		String ask() {
			return "answer";
		}

		@OwnerOnly("first")
		Mono<String> poll() {
			return Mono.just("polled");
		}

	}

}
