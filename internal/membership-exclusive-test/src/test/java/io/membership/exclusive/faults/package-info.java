/**
 * A randomized fault injection test for exclusive jobs, with real processes and a real
 * database.
 * <p>
 * {@code ExclusiveFaultRun} starts clusters of worker processes, and injects one fault
 * after another. It then compares the library's run history with three independent
 * sources: the table of committed steps, the journal of method invocations and the
 * database's own log.
 */
@NullMarked
package io.membership.exclusive.faults;

import org.jspecify.annotations.NullMarked;
