/**
 * The load balancer, which chooses an instance for each call. Not API.
 * <p>
 * A request with an affinity key, such as a user ID, goes to the instance that owns the
 * key. See {@code AffinityKeyExtractor} and {@code AffinityKeyRouter}.
 * <p>
 * Other requests are divided among the instances by weight, and a newly started instance
 * receives fewer requests. See {@code WeightedTrafficSplit} and {@code InstanceWarmUp}.
 * These requests stay in the caller's zone, except for the share that must go to other
 * zones to keep the load even. See {@code ZoneTrafficCalculator} and {@code
 * CallerZoneTracker}. They can also avoid slow instances. See {@code LeastBusyChooser}.
 * <p>
 * A retry avoids the instances that its call has already tried. See {@code
 * CallAttemptTracker}.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import org.jspecify.annotations.NullMarked;
