/**
 * Not for programs: reads properties as they are meant. Bad input becomes an
 * {@code InvalidMembershipPropertyException}, with property, value, reason and remedy.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.property;

import org.jspecify.annotations.NullMarked;
