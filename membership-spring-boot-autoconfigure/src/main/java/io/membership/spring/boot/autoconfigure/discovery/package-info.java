/**
 * Spring Cloud service discovery and registration backed by the cluster's member list.
 * This package contains the public types and the auto-configurations. The implementation
 * is in the subpackages of {@code discovery.internal}.
 *
 * <h2>Design</h2>
 * <p>
 * The rest of this comment is for maintainers. There is no registry server. Each instance
 * describes its service in its member's metadata, gossip spreads that entry, and each
 * caller builds its own index from the member list.
 * <h2>The path of a registration</h2>
 * <ol>
 * <li>Before the node joins, {@code MembershipAutoServiceRegistration} asks
 * {@code MembershipServiceRegistry} to publish the {@code ServiceDescription} that
 * {@code LocalServiceDescriber} builds. A change of readiness publishes it again.</li>
 * <li>On each member, {@code ServiceIndexUpdater} updates the {@code ServiceIndex}, which
 * the discovery clients read through {@code ServiceLookup}.</li>
 * <li>{@code LoadBalancerCacheEvictor} evicts the lists that Spring Cloud LoadBalancer
 * has cached. The application's membership listeners run after that, so they see the new
 * state.</li>
 * <li>{@code DiscoveryHeartbeatEventPublisher} publishes a {@code HeartbeatEvent} after
 * the eviction, without waiting for the application's listeners. Gateway and Spring Boot
 * Admin refresh on that event.</li>
 * </ol>
 * <h2>The path of a call</h2>
 * <ol>
 * <li>Unless it has a cached list, Spring Cloud LoadBalancer asks the discovery clients.
 * {@code ReachableInstanceFilter} removes the instances that only answer indirect probes,
 * and those that are <em>ejected</em>, which means that this caller avoids them for a
 * while.</li>
 * <li>For a retry, {@code UntriedInstanceListSupplier} by default hides the instances
 * that the call has tried.</li>
 * <li>Round robin chooses an instance. If the service has load balancing settings or uses
 * weighted balancing, {@code MembershipLoadBalancer} asks its {@code LoadBalancingPolicy}
 * instead.</li>
 * <li>{@code CallTracker} reports the outcome to the instance's {@code InstanceLoad} and
 * to {@code PassiveHealthCheck}. After a connection failure, the latter has the member
 * probed, and ejects the instance in {@code EjectedInstanceTracker}. If outlier detection
 * is on, an {@code OutlierDetector} judges the other successes and failures.</li>
 * <li>With {@code membership.discovery.safe-retries}, {@code RetryRule} decides whether
 * the client may repeat a failed attempt.</li>
 * <li>With {@code membership.discovery.reactive-failover}, {@code CallWatcher} ends the
 * reactive calls that wait for a lost host, and {@code FailoverRule} decides whether a
 * failed call gets a second attempt.</li>
 * </ol>
 * <h2>Threads and locks</h2>
 * <p>
 * Membership events update the index on the node's thread for prompt listeners, so a slow
 * ordinary listener cannot delay them. Heartbeat events, repeated evictions and health
 * group checks have separate threads. The steps of a call run on the threads of its
 * client. One thread polls the watched calls, and an ended call continues on Reactor's
 * parallel scheduler.
 * <p>
 * Readers of the index take no lock, because they read an immutable snapshot. A writer
 * takes the monitor of {@code ServiceIndexUpdater} before that of a {@code ServiceIndex},
 * and releases both before it notifies listeners. {@code MembershipServiceRegistry},
 * {@code HealthGroupMonitor} and {@code CallerZoneTracker} each hold their own monitor
 * while they change the node's metadata. An {@code OutlierDetector} holds its monitor
 * while it ejects an instance and evicts the cached list.
 * <p>
 * A lookup can block only during startup, when an empty result may be wrong. It then
 * queries the seeds if the node has not started, and otherwise waits briefly for the
 * index. A thread of this library never blocks there.
 * <h2>Invariants</h2>
 * <ol>
 * <li>An update reads the current member list instead of the event's data, so a late
 * event cannot restore an old state.</li>
 * <li>All states of a description have the same encoded size, so a change of readiness
 * fits even if the metadata is full.</li>
 * <li>{@code ReachableInstanceFilter} never empties a list. If discovery finds no
 * instance, the filter offers the suspect ones that are healthy, or else the unhealthy
 * ones.</li>
 * <li>Each eviction is repeated after 100 ms and after one second, because a load
 * balancer can read the old list before a change and cache it afterward.</li>
 * <li>A {@code Call} ends at most once, although its response can race with a
 * cancellation.</li>
 * <li>Once its node has stopped at shutdown, an application keeps the instances that it
 * knew.</li>
 * </ol>
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery;

import org.jspecify.annotations.NullMarked;
