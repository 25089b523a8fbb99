/**
 * Auto-configuration for exclusive work. Safety rests on {@code TransactionGuard} and
 * {@code ExclusiveTables} alone. {@code Session}, {@code Witness} and {@code Succession}
 * decide only who tries to take work, and when.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive;

import org.jspecify.annotations.NullMarked;
