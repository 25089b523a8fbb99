/**
 * Auto-configuration for the policy by which the load balancer chooses an instance. A
 * call with a key ({@code CallKey}) goes to the key's owner ({@code KeyOwners}). All
 * others are divided ({@code Split}): each instance is to get load by its weight and its
 * age ({@code WarmUp}), from callers as near as can be ({@code ZoneFlow},
 * {@code Callers}).
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.balance;

import org.jspecify.annotations.NullMarked;
