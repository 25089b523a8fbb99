/**
 * Auto-configuration for cluster membership. This package contains the configuration
 * properties, the main auto-configurations, and the types that applications implement or
 * inject. Each optional feature has its own subpackage, and code that the features share
 * is in {@code internal}.
 * <p>
 * Where to start reading:
 * <ul>
 * <li>Startup: {@code MembershipAutoConfiguration}, {@code MembershipFactory} and {@code
 * MembershipLifecycle}.</li>
 * <li>Membership events: {@code MembershipEventPublisher} subscribes a {@code
 * ContextHierarchyEventPublisher} to the node, and that publisher calls the application's
 * event listeners.</li>
 * <li>Cluster events: {@code ClusterEventSender} on the sending side, and
 * {@code ClusterEventReceiver} and {@code ContextHierarchyEventPublisher} on the
 * receiving side.</li>
 * <li>Invalid configuration: {@code InvalidMembershipPropertyException} and its
 * package.</li>
 * <li>Changed properties: {@code PropertyRefreshListener} and its participants.</li>
 * <li>Counters: {@code CounterDefinition}.</li>
 * <li>Service metadata for discovery: {@code ServiceDescription}.</li>
 * </ul>
 */
@NullMarked
package io.membership.spring.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
