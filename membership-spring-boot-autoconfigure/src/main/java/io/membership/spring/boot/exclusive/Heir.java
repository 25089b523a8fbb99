package io.membership.spring.boot.exclusive;

/**
 * A bean that finishes what other processes of the same {@code spring.application.name}
 * have left.
 */
@FunctionalInterface
public interface Heir {

	/**
	 * Is called in one process when another one is gone: killed, stopped, or silent for
	 * the lease. The call is a run of {@link ExclusiveWork}, so its transactions are
	 * guarded. It is repeated if an heir throws, or if this process is gone before the
	 * database knows that it returned.
	 * @param processId what {@link ExclusiveWork#processId()} returned there
	 * @param uri its URI in the mesh
	 */
	void inherit(long processId, String uri);

}
