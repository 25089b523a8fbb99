/**
 * Auto-configuration for cluster membership.
 */

// Here are properties, auto-configurations and what applications implement or inject.
// Each feature has a package below this one; what they share is in "internal".
//
// - The start: MembershipAutoConfiguration, MembershipFactory, MembershipLifecycle
// - A change of a member, such as a death: MembershipEventPublisher subscribes a
// TreePublisher to the node, which calls each @EventListener
// - A @ClusterEvent: EventSender; on the other side EventReceiver, TreePublisher
// - Bad input: InvalidMembershipPropertyException and its package
// - A changed property: Refresh and its participants
// - A counter: Tally
// - What a member says of its service: ServiceDescription
@NullMarked
package io.membership.spring.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
