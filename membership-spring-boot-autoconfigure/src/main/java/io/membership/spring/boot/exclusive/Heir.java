package io.membership.spring.boot.exclusive;

/**
 * A recovery callback that finishes the tasks of an ended process with the same {@code
 * spring.application.name}. Declare it as a bean, and store
 * {@link ExclusiveWork#processId()} with each task so that the callback can find the
 * tasks. <pre class="code">
 * &#064;Bean
 * Heir requeueTasks(JdbcTemplate jdbc) {
 *     return (processId, uri) -&gt; jdbc.update(
 *             "UPDATE task SET owner = NULL WHERE owner = ?", processId);
 * }
 * </pre>
 */
@FunctionalInterface
public interface Heir {

	/**
	 * Recovers the tasks of another process that has ended. A process has ended if it was
	 * killed, was shut down, or let its lease expire. This method is called on only one
	 * instance.
	 * <p>
	 * The call runs under a lock of {@link ExclusiveWork}. If this instance loses that
	 * lock, the call can no longer commit a transaction.
	 * <p>
	 * Implementations must be idempotent, because the call is repeated in two cases: if
	 * any {@code Heir} bean throws an exception, or if this process ends before it has
	 * recorded that the recovery is complete.
	 * <p>
	 * If this process ends during the recovery, another instance runs the callback. If
	 * none is left, the next instance to start runs it.
	 * @param processId the value that {@link ExclusiveWork#processId()} returned in the
	 * ended process
	 * @param uri the member URI of the ended process
	 */
	void inherit(long processId, String uri);

}
