package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CallerInvocation;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.ScheduledCaller;
import org.jspecify.annotations.Nullable;

/**
 * One call of an exclusive job, which is either run or skipped.
 *
 * @param triggerTime the time for which the scheduler planned the call
 * @param isCatchUp whether {@link CatchUpScheduler} made the call, to run the job outside
 * its regular schedule
 * @param invocation identifies the execution of the {@code @Scheduled} method that made
 * the call. One execution may call the job several times.
 */
public record JobCall(ExclusiveJob job, InterruptedRunPolicy policy, long triggerTime, boolean isCatchUp,
		@Nullable CallerInvocation invocation) {

	/** Describes a call that is being made on this thread. */
	public static JobCall of(ExclusiveJob job, InterruptedRunPolicy policy) {
		JobSchedule schedule = job.definition().schedule();
		ScheduledCaller caller = job.definition().caller();
		CatchUpScheduler.Invocation catchUp = CatchUpScheduler.current();
		ScheduledCaller.Invocation regular = (caller != null && catchUp == null) ? caller.invocationOnThisThread()
				: null;
		long millisAgo = (regular != null) ? System.currentTimeMillis() - regular.start().toEpochMilli() : 0;
		CallerInvocation invocation = (caller != null && catchUp != null) ? catchUp : regular;
		return new JobCall(job, policy, (schedule != null) ? schedule.triggerTime(millisAgo) : 0,
				catchUp != null && catchUp.onJobCalled(job), invocation);
	}

}
