package io.membership.spring.boot.autoconfigure.node.internal;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.ownership.MembershipOwnershipAutoConfiguration;
import io.membership.spring.boot.ownership.OwnerOnly;
import io.membership.testsupport.LoopbackPlatform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThatException;

/** Tests for {@link LonePodCheck}. */
class LonePodCheckTests {

	private static final String POD = "spring.main.cloud-platform=kubernetes";

	private static final List<Class<?>> JOB = List.of(Scheduling.class, Reminders.class);

	@Test
	void ownerOnlyJobFailsAndNamesBothWaysOut() {
		assertThatException().isThrownBy(() -> startPod(JOB))
			.havingRootCause()
			.withMessageContainingAll("[reminders]", "membership.encryption.key", "membership.seeds",
					"membership.address=127.0.0.1", "spring.main.cloud-platform");
	}

	@Test
	void variablesOfAnotherServiceAreNoSignOfAPod() {
		startWithVariables(Map.of("PAYMENT_SERVICE_HOST", "localhost", "PAYMENT_SERVICE_PORT", "8080"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "KUBERNETES_SERVICE_HOST", "DYNO", "VCAP_APPLICATION", "NOMAD_ALLOC_ID" })
	void failureNamesTheVariableOfThePlatform(String variable) {
		assertThatException()
			.isThrownBy(() -> startWithVariables(
					Map.of(variable, "1", "PAYMENT_SERVICE_HOST", "localhost", "PAYMENT_SERVICE_PORT", "8080")))
			.havingRootCause()
			.withMessageContaining("The environment variable " + variable);
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.ownership.roles=prices", "membership.cache.evict[0]=prices" })
	void roleOrListedCacheFails(String setting) {
		assertThatException().isThrownBy(() -> startPod(List.of(), setting))
			.havingRootCause()
			.withMessageContaining("[prices]");
	}

	@Test
	void shardedJobFails() {
		assertThatException().isThrownBy(() -> startPod(List.of(Poller.class)))
			.havingRootCause()
			.withMessageContaining("[polling]");
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.address=127.0.0.1", "membership.decline-work=true",
			"spring.main.cloud-platform=none", "cron=-" })
	void instanceThatIsRightAloneStarts(String setting) {
		startPod(JOB, setting);
	}

	@Test
	void jobWithoutSchedulingAndAnEmptyListOfCachesStart() {
		startPod(List.of(Reminders.class), "membership.cache.evict=");
	}

	@Test
	void jobWithAnotherTriggerThanItsDisabledScheduleFails() {
		assertThatException().isThrownBy(() -> startPod(List.of(Reminders.class, ReminderListener.class)))
			.havingRootCause()
			.withMessageContaining("[reminders]");
	}

	@Test
	void groupOfTheExclusiveJobsStarts() {
		startPod(List.of(ExclusiveJobs.class));
	}

	@Test
	void testStarts() {
		start(JOB, Map.of(), POD);
	}

	private static void startPod(List<Class<?>> beans, String... properties) {
		outsideTest(() -> start(beans, Map.of(),
				Stream.concat(Stream.of(POD), Stream.of(properties)).toArray(String[]::new)));
	}

	private static void startWithVariables(Map<String, Object> variables) {
		outsideTest(() -> start(JOB, variables));
	}

	/** The stack of another thread shows no test framework. */
	private static void outsideTest(Runnable startup) {
		CompletableFuture.runAsync(startup, (task) -> Thread.ofPlatform().start(task)).join();
	}

	private static void start(List<Class<?>> beans, Map<String, Object> variables, String... properties) {
		try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
			context.getEnvironment()
				.getPropertySources()
				.replace(source, new SystemEnvironmentPropertySource(source, variables));
			TestPropertyValues.of("membership.port=0").and(properties).applyTo(context);
			context.registerBean(Platform.class, () -> LoopbackPlatform.INSTANCE);
			context.register(Application.class);
			beans.forEach(context::register);
			context.refresh();
		}
	}

	@ImportAutoConfiguration({ MembershipAutoConfiguration.class, MembershipOwnershipAutoConfiguration.class })
	static class Application {

	}

	@EnableScheduling
	static class Scheduling {

	}

	static class Reminders {

		@Scheduled(cron = "${cron:0 0 5 1 1 *}")
		@OwnerOnly("${job:reminders}")
		void send() {
		}

	}

	static class ReminderListener {

		@EventListener
		@OwnerOnly("reminders")
		void on(String customer) {
		}

	}

	static class ExclusiveJobs {

		ExclusiveJobs(Membership membership) {
			membership.ownership("membership.exclusive").takePart();
		}

	}

	static class Poller {

		Poller(Membership membership) {
			membership.ownership("polling").takePart();
		}

	}

}
