package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * One call of a job, which is either run or skipped.
 *
 * @param triggerTime the trigger time that the scheduler's call belongs to
 * @param isCatchUp whether {@link CatchUps} caused the call instead of the schedule
 * @param invocation identifies the invocation of a {@link ScheduledCaller}, which may
 * make several calls
 */
record JobCall(Job job, RetryPolicy policy, long triggerTime, boolean isCatchUp, @Nullable Object invocation) {

	/** Describes a call that is being made on this thread. */
	static JobCall of(Job job, RetryPolicy policy) {
		Schedule schedule = job.definition().schedule();
		ScheduledCaller caller = job.definition().caller();
		CatchUps.Invocation catchUp = CatchUps.current();
		Instant began = (caller != null && catchUp == null) ? caller.invocationStart() : null;
		long millisAgo = (began != null) ? System.currentTimeMillis() - began.toEpochMilli() : 0;
		Object invocation = (caller == null) ? null : ((catchUp != null) ? catchUp : began);
		return new JobCall(job, policy, (schedule != null) ? schedule.triggerTime(millisAgo) : 0,
				catchUp != null && catchUp.enter(job), invocation);
	}

}
