/**
 * Performs a step of a key rotation on all members. The {@code KeyRotationCoordinator} of
 * the member that received the call sends requests to the {@code KeyRotationResponder} of
 * each member, including its own.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.rotation.internal;

import org.jspecify.annotations.NullMarked;
