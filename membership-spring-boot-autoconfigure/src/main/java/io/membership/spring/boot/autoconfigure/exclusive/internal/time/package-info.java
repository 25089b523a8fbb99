/**
 * Clocks and the heartbeat thread for exclusive jobs. Leases are measured with a
 * monotonic clock, and runs with an estimate of the database's clock. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

import org.jspecify.annotations.NullMarked;
