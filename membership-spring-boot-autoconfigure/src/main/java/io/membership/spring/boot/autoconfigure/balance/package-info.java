/**
 * Auto-configuration for the load balancing policy. A request with an affinity key
 * ({@code AffinityKeyExtractor}) goes to the instance that owns the key
 * ({@code AffinityKeyRouter}). Other requests are divided ({@code WeightedTrafficSplit})
 * according to each instance's weight and warm-up ({@code InstanceWarmUp}), and stay in
 * the caller's zone as far as an even load allows ({@code
 * ZoneTrafficCalculator}, {@code CallerZoneTracker}).
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.balance;

import org.jspecify.annotations.NullMarked;
