/**
 * A randomized fault run for exclusive jobs, with real processes and a real database.
 * <p>
 * {@code ExclusiveFaultRun} starts {@code Team}s of {@code WorkerApplication}s, which run
 * each {@code Job}, and injects one {@code Fault} after another. Each {@code Check} then
 * compares the product's {@code RunTable} with three sources that the product does not
 * write: the {@code Ledger} of committed steps, the {@code Journal} of method invocations
 * and the database's {@code CommitLog}.
 */
@NullMarked
package io.membership.exclusive.faults;

import org.jspecify.annotations.NullMarked;
