package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.Call;
import io.membership.spring.boot.autoconfigure.exclusive.PackagePrivateJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.RenamedJobGuard;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.JobRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a trigger time runs once, whatever the shape of the code and however it
 * changes.
 */
class JobIdentityTests extends AbstractJobInstanceTests {

	static Stream<Arguments> versions() {
		return Stream
			.of(RenamedCaller.class, NewFirstStep.class, RenamedCallerWithNewStep.class, RenamedStep.class,
					ProgrammaticCaller.class, Yearly.class)
			.flatMap((changed) -> Stream.of(Arguments.of(Caller.class, changed), Arguments.of(changed, Caller.class)));
	}

	@ParameterizedTest
	@MethodSource("versions")
	void versionThatCallsSecondDoesNotPayAgain(Class<?> winner, Class<?> loser) {
		Instance first = new Instance(winner);
		first.triggerScheduledTasks();
		Instance second = new Instance(loser);
		second.triggerScheduledTasks();
		first.context.close();

		awaitCatchUps(second);
		assertThat(first.calls).hasSize(1);
		assertThat(second.calls).isEmpty();
	}

	/** Neither version sees the other's row when it creates its own. */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void renamedCallersThatRegisterAtOnceRunOnceAndReportIt(boolean isOldFirst, CapturedOutput output) {
		Instance first = new Instance(isOldFirst ? Caller.class : RenamedCaller.class);
		first.triggerScheduledTasks();
		this.jdbc.update("UPDATE MEMBERSHIP_JOB SET CALLER = REPLACE(CALLER, ' only', ' several')");
		Instance second = new Instance(isOldFirst ? RenamedCaller.class : Caller.class);
		second.triggerScheduledTasks();
		first.context.close();
		awaitCatchUps(second);
		second.skew = RenamedJobGuard.GRACE_MILLIS;

		await().until(() -> second.heartbeat().meter("triggers.missed") == 1);
		assertThat(second.calls).isEmpty();
		assertThat(output).containsOnlyOnce("has run its trigger time under another name");
	}

	@Test
	void newStepIsCaughtUpOnceItsInstanceHasCalledBothSteps() {
		Instance old = new Instance(Caller.class);
		old.triggerScheduledTasks();
		Instance next = new Instance(NewFirstStep.class);
		next.triggerScheduledTasks();
		old.context.close();

		assertThat(next.awaitRuns(2)).extracting((run) -> JobDefinition.calleeOf(run.job()))
			.containsExactly(" > Steps.check", " > Callee.pay");
	}

	@ParameterizedTest
	@ValueSource(classes = { Overloaded.class, Inherited.class, Bridged.class, Generic.class, WithDefaultMethod.class })
	void scheduledMethodOfAnyShapeRunsOnceForATriggerTime(Class<?> shape) {
		Instance only = new Instance(shape).heartbeat();
		only.triggerScheduledTasks();
		only.triggerScheduledTasks();

		assertThat(only.calls).extracting(Call::triggerTime).containsExactly(this.newYear);
	}

	@Test
	void overloadsWithTheirOwnNamesAreSeparateJobs() {
		Instance only = new Instance(OverloadCaller.class);
		only.triggerScheduledTasks();
		only.heartbeat().triggerScheduledTasks();

		assertThat(only.work.runs(LOCK)).extracting(JobRun::job).containsExactlyInAnyOrder("by-id", "by-name");
	}

	@Test
	void methodThatAProxyCannotOverrideFailsStartup() {
		assertThatRuntimeException().isThrownBy(() -> new Instance(InOtherPackage.class))
			.withStackTraceContaining("PackagePrivateJob.pay(), because it is package-private");
	}

	private static void awaitCatchUps(Instance instance) {
		instance.awaitLock();
		await().until(() -> instance.heartbeat().work.registry()
			.lock(LOCK)
			.jobs()
			.stream()
			.noneMatch(ExclusiveJob::isWaiting));
		// The scheduler has one thread
		instance.context.getBean(ThreadPoolTaskScheduler.class).submitCompletable(() -> 0).join();
	}

	static class Steps {

		@Autowired
		Instance instance;

		@Exclusive(LOCK)
		void check() {
		}

		@Exclusive(LOCK)
		void payAll() {
			this.instance.perform();
		}

		@Exclusive(value = LOCK, job = "by-id")
		void load(int id) {
		}

		@Exclusive(value = LOCK, job = "by-name")
		void load(String name) {
		}

	}

	@Import(Steps.class)
	static class NewFirstStep extends Caller {

		NewFirstStep(Steps steps) {
			this.before = steps::check;
		}

	}

	@Import(Steps.class)
	static class RenamedStep extends Caller {

		RenamedStep(Steps steps) {
			this.before = steps::payAll;
			this.isEnabled = false;
		}

	}

	@Import(Steps.class)
	record RenamedCallerWithNewStep(Steps steps, Callee callee) {

		@Scheduled(cron = "@yearly", zone = "UTC")
		void checkAndPay() {
			this.steps.check();
			this.callee.pay();
		}

	}

	@Import(Steps.class)
	record OverloadCaller(Steps steps) {

		@Scheduled(cron = "@yearly", zone = "UTC")
		void load() {
			this.steps.load(1);
			this.steps.load("one");
		}

	}

	/** Spring lists the methods of a superclass last. */
	static class OverloadBase {

		@Autowired
		Instance instance;

		@Exclusive(LOCK)
		void pay(String account) {
			this.instance.perform();
		}

	}

	static class Overloaded extends OverloadBase {

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(LOCK)
		void pay() {
			pay("all");
		}

	}

	static class Inherited extends Yearly {

	}

	static class HiddenBase {

		@Autowired
		Instance instance;

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(LOCK)
		public void pay() {
			this.instance.perform();
		}

	}

	/** The compiler adds a bridge method, because the superclass is not public. */
	public static class Bridged extends HiddenBase {

	}

	static class Generic implements Callable<String> {

		@Autowired
		Instance instance;

		@Override
		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(LOCK)
		public String call() {
			this.instance.perform();
			return "paid";
		}

	}

	interface YearlyTask extends Runnable {

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(LOCK)
		default void pay() {
			run();
		}

	}

	static class WithDefaultMethod implements YearlyTask {

		@Autowired
		Instance instance;

		@Override
		public void run() {
			this.instance.perform();
		}

	}

	static class InOtherPackage extends PackagePrivateJob {

	}

}
