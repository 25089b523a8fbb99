package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.Task;

/**
 * The scheduled jobs that can be recognized with the application's Spring version. Spring
 * specifies neither the call stack of a scheduled method nor the name of its task, so
 * both are tried on a private task.
 */
public enum SchedulingSupport {

	/** The call stack and the task's name both identify a scheduled method. */
	FULL,

	/**
	 * Tasks cannot be found by name, so a job needs its own {@code @Scheduled}
	 * annotation.
	 */
	DIRECT_CALLS,

	/** The scheduler's calls cannot be distinguished from other calls. */
	NONE;

	private static final Logger logger = LoggerFactory.getLogger(SchedulingSupport.class);

	/**
	 * Runs the trial on this thread, and warns unless it succeeds.
	 * @param processors creates a processor that has no scheduler
	 */
	static SchedulingSupport detect(Supplier<ScheduledAnnotationBeanPostProcessor> processors) {
		try {
			Trial trial = new Trial();
			ScheduledAnnotationBeanPostProcessor processor = processors.get();
			processor.postProcessAfterInitialization(trial, "membership.schedulingTrial");
			Task task = processor.getScheduledTasks().iterator().next().getTask();
			task.getRunnable().run();
			return of(trial, task);
		}
		catch (RuntimeException | LinkageError ex) {
			// Both fallbacks weaken guarantees, so they require proof of a change
			logger.warn("Could not verify that @Scheduled methods are recognized with this Spring version. "
					+ "Exclusive jobs may miss or repeat scheduled runs. Upgrade the membership library.", ex);
			return FULL;
		}
	}

	private static SchedulingSupport of(Trial trial, Task task) {
		if (!trial.isRecognized) {
			logger.warn("The scheduler's calls cannot be recognized with this Spring version. Exclusive jobs still run "
					+ "under their locks, but missed or interrupted runs will not be repeated. After a failover or with "
					+ "keepLock = false, several instances may run a job for the same scheduled time. "
					+ "Upgrade the membership library.");
			return NONE;
		}
		if (!task.toString().equals(Trial.class.getName() + ".run")) {
			logger.warn("Scheduled tasks cannot be matched to their methods with this Spring version. If a @Scheduled "
					+ "method calls an exclusive job, missed or interrupted runs will not be repeated, and several "
					+ "instances may run the job for the same scheduled time. Put @Scheduled and @Exclusive on one "
					+ "method, or upgrade the membership library.");
			return DIRECT_CALLS;
		}
		return FULL;
	}

	/** A scheduled method that looks for itself on the call stack. It is not a bean. */
	public static final class Trial {

		private boolean isRecognized;

		private Trial() {
		}

		@Scheduled(fixedDelay = Integer.MAX_VALUE)
		public void run() {
			ScheduledCallStack callStack = ScheduledCallStack.onThisThread();
			this.isRecognized = callStack != null && callStack.entry().getDeclaringClass() == Trial.class;
		}

	}

}
