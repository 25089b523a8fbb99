package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

/** One execution of a {@link ScheduledCaller}, which may call a job several times. */
public interface CallerInvocation {

	boolean isInProgress();

}
