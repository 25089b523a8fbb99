/**
 * The session that this process renews, and the leases that it holds under that session.
 * Cluster membership adds hints that rank the candidates for a lock and shorten a
 * failover. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.exclusive.lease;

import org.jspecify.annotations.NullMarked;
