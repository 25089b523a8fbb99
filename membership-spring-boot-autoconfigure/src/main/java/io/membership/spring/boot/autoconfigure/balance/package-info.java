/**
 * Auto-configuration for the load balancing policy. A request with an affinity key
 * ({@code CallKey}) goes to the instance that owns the key ({@code KeyOwners}). Other
 * requests are divided ({@code Split}) according to each instance's weight and warm-up
 * ({@code WarmUp}), and stay in the caller's zone as far as an even load allows ({@code
 * ZoneFlow}, {@code Callers}).
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.balance;

import org.jspecify.annotations.NullMarked;
