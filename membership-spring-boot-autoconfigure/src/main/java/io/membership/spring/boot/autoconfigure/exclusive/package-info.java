/**
 * Auto-configuration for exclusive work. The classes have four concerns:
 * <ul>
 * <li><b>Fencing.</b> {@code TransactionGuard}, {@code Fence} and {@code LeaseStorage}
 * alone guarantee that a former lock holder cannot commit.</li>
 * <li><b>Leases.</b> {@code LeaseCoordinator} runs the {@code Heartbeat}, in which
 * {@code Session}, {@code ClusterHints} and {@code LeaseElection} decide which process
 * takes a lock, and when.</li>
 * <li><b>Runs.</b> {@code JobRunner} runs a call if its {@code Job} finds a trigger due,
 * from the {@code Schedule} and the latest {@code RunRecord}. {@code RunRecorder} stores
 * each run, {@code CatchUps} submits missed ones, and {@code JobMonitor} reports overdue
 * ones.</li>
 * <li><b>Recovery.</b> {@code Recovery} finishes the tasks of ended processes.</li>
 * </ul>
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive;

import org.jspecify.annotations.NullMarked;
