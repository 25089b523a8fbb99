package io.membership.exclusive.faults;

/**
 * Identifies a run of one job across all sources of evidence.
 *
 * @param triggerTime the trigger time in milliseconds since 1970
 * @param attempt the attempt for that time, starting at 1
 * @param epoch the epoch of the lock
 */
record RunId(long triggerTime, int attempt, long epoch) {
}
