package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.MonotonicClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link SchedulerAccessor} with Spring's scheduled tasks, and with changed ones.
 */
@ExtendWith(OutputCaptureExtension.class)
class SchedulingSupportTests {

	private static final String METHOD = Job.class.getName() + ".run";

	@Test
	void springsTasksAreRecognized(CapturedOutput output) {
		Job job = runJob(ScheduledAnnotationBeanPostProcessor::new);
		assertThat(job.scheduler.caller(Objects.requireNonNull(job.callStack))).isNotNull();
		assertThat(job.scheduler.scheduledMethods()).accepts(METHOD).rejects("other");
		assertThat(output).doesNotContain("this Spring version");
	}

	@Test
	@SuppressWarnings("UnnecessaryMethodReference") // It hides the task's toString
	void changedTaskNamesKeepDirectJobsScheduled(CapturedOutput output) {
		Job job = runJob(() -> processor((target, method) -> new ScheduledMethodRunnable(target, method)::run));
		assertThat(job.callStack).isNotNull();
		assertThat(job.scheduler.scheduledMethods()).accepts(METHOD, "other");
		assertThat(job.scheduler.caller(METHOD)).isNull();
		assertThat(output).containsOnlyOnce("Scheduled tasks cannot be matched");
	}

	@Test
	void changedCallStackMakesAllJobsUnscheduled(CapturedOutput output) {
		Job job = runJob(() -> processor((target, method) -> () -> ReflectionUtils.invokeMethod(method, target)));
		assertThat(job.callStack).isNull();
		assertThat(job.scheduler.scheduledMethods()).rejects(METHOD);
		assertThat(job.scheduler.caller(METHOD)).isNull();
		assertThat(output).containsOnlyOnce("calls cannot be recognized");
	}

	@Test
	void trialThatCannotRunOnlyCausesAWarning(CapturedOutput output) {
		Job job = runJob(() -> {
			throw new NoSuchMethodError();
		});
		assertThat(job.scheduler.caller(METHOD)).isNotNull();
		assertThat(output).containsOnlyOnce("Could not verify");
	}

	private static Job runJob(Supplier<ScheduledAnnotationBeanPostProcessor> trialProcessors) {
		DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
		ScheduledAnnotationBeanPostProcessor processor = new ScheduledAnnotationBeanPostProcessor();
		beans.registerSingleton(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME, processor);
		Job job = new Job(new SchedulerAccessor(beans, MonotonicClock.SYSTEM, new DatabaseClock(MonotonicClock.SYSTEM),
				trialProcessors));
		job.scheduler.configureTasks(new ScheduledTaskRegistrar());
		processor.postProcessAfterInitialization(job, "job");
		processor.getScheduledTasks().forEach((task) -> task.getTask().getRunnable().run());
		return job;
	}

	private static ScheduledAnnotationBeanPostProcessor processor(BiFunction<Object, Method, Runnable> runnables) {
		return new ScheduledAnnotationBeanPostProcessor() {

			@Override
			protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
				return runnables.apply(target, method);
			}

		};
	}

	static class Job {

		private final SchedulerAccessor scheduler;

		private @Nullable ScheduledCallStack callStack;

		Job(SchedulerAccessor scheduler) {
			this.scheduler = scheduler;
		}

		@Scheduled(fixedDelay = 1000)
		void run() {
			this.callStack = this.scheduler.callStack();
		}

	}

}
