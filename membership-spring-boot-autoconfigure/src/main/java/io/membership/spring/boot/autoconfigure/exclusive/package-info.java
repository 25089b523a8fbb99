/**
 * Auto-configuration for exclusive work. Safety rests on {@code TransactionGuard} and
 * {@code LeaseStorage} alone. {@code Session}, {@code ClusterHints} and
 * {@code LeaseElection} decide only who tries to take work, and when.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive;

import org.jspecify.annotations.NullMarked;
