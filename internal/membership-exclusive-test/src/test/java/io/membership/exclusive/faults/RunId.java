package io.membership.exclusive.faults;

/**
 * Identifies a run of one job in the ledger, the journal and the run table.
 *
 * @param triggerTime the trigger time in epoch milliseconds
 * @param attempt the attempt for that time, from 1
 * @param epoch the epoch of the lock
 */
record RunId(long triggerTime, int attempt, long epoch) {
}
