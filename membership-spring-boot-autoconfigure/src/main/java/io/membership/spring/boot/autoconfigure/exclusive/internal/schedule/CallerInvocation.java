package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

/** One execution of a {@link ScheduledCaller}, which may call a job several times. */
public interface CallerInvocation {

	boolean isInProgress();

}
