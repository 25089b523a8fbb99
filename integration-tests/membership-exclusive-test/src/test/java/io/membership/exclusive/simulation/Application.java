package io.membership.exclusive.simulation;

/** What the simulation can do to a started application, on a thread of its process. */
public interface Application {

	/** Keeps the scheduler from starting tasks for some time. */
	void blockScheduler(long millis);

	/** Shuts down gracefully. */
	void close();

}
