/**
 * Auto-configuration for cluster membership.
 */

// Where to begin:
//
// - MembershipAutoConfiguration makes the beans
// - MembershipFactory builds the node from MembershipProperties
// - MembershipLifecycle starts and stops the node
// - MembershipEventPublisher subscribes to the node, and TreePublisher calls each
// @EventListener
// - OptionsFactory makes the options of the protocol
// - MembershipRefresher applies properties that change while the node runs, and
// RestartProperties names those that do not
// - InvalidMembershipPropertyException says which property is wrong, and what to do
// - PropertyNames and PropertySpellingHandler find misspelled properties
// - EncryptionKeySanitizingFunction and UnprintedBodyAdvice hide keys from endpoints and
// logs
//
// Discovery, health, metrics and the live page have packages of their own. What
// packages share, such as some of the above, is in "internal".

@NullMarked
package io.membership.spring.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
