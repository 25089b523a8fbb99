/**
 * Internal classes that bind, normalize and validate properties. Invalid input results in
 * an {@code InvalidMembershipPropertyException} with the property name, the value, the
 * reason and a suggested fix.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.property;

import org.jspecify.annotations.NullMarked;
