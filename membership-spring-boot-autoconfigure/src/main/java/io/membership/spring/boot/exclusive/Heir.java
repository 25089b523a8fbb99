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
	 * Called on one instance after another process was killed, shut down or let its lease
	 * expire. The call runs under a lock of {@link ExclusiveWork}, so it cannot commit a
	 * transaction after this instance has lost that lock. The call is repeated if any
	 * {@code Heir} bean throws an exception, or if this process ends before the completed
	 * recovery is recorded. Implementations must therefore be idempotent.
	 * @param processId the value that {@link ExclusiveWork#processId()} returned in the
	 * ended process
	 * @param uri the member URI of the ended process
	 */
	void inherit(long processId, String uri);

}
