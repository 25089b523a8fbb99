/**
 * Coordinates the database locks of exclusive jobs. A periodic heartbeat renews this
 * process's lease and elects the lock holders, and a runner executes or skips each call
 * of a job. This package calls the {@code recovery} package only through {@code
 * TaskRecoveryHook}. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import org.jspecify.annotations.NullMarked;
