package io.membership.spring.boot.exclusive;

import java.util.List;
import java.util.function.Consumer;

/**
 * Work that one process does at a time. The mesh says who should, the database says who
 * may. Thread-safe.
 * <p>
 * Of the transactions in that database that a run commits through a guarded transaction
 * manager, none of a former holder is committed after a newer epoch began. Mails and HTTP
 * calls may happen twice; give them the {@linkplain Lease#epoch() epoch}.
 *
 * @see Exclusive
 */
public interface ExclusiveWork {

	/**
	 * Runs a job on this thread, if this process holds the work and no other thread runs
	 * it. The process offers to do the work from the first call on, and keeps it between
	 * runs. So all processes should make the same calls, with a fixed set of names.
	 * @param name the name of the work, up to 200 characters
	 * @param job what to do; transactions of other threads are not guarded
	 * @return whether the job ran
	 * @throws LeaseLostException if the job tried to commit after the work was lost
	 * @throws IllegalStateException within a transaction, which would be committed after
	 * the run
	 */
	boolean run(String name, Consumer<Lease> job);

	/**
	 * Returns the id by which an {@link Heir} will hear of this process. Store it with
	 * what the process begins. Ask each time: a process that was taken for gone goes on
	 * under a new one.
	 * @return a random number
	 */
	long processId();

	/**
	 * Tells who holds which work, without a statement.
	 * @return the work of this process and what others hold, sorted by name; nothing if
	 * this process takes no part
	 */
	List<WorkStatus> status();

}
