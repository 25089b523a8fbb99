/**
 * The leases on this process's database locks, and the session row whose renewal extends
 * them. Cluster membership is used to choose the preferred holder of a lock and to
 * shorten a failover. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import org.jspecify.annotations.NullMarked;
