/**
 * The heartbeat that renews the session and elects lock holders, and the runner that
 * executes or skips each call. It reaches the recovery only through
 * {@code RecoveryListener}. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.exclusive.coordination;

import org.jspecify.annotations.NullMarked;
