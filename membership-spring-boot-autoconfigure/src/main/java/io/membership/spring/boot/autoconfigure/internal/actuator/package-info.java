/**
 * Not for programs: what Spring Boot's actuator must not show, or cannot say itself.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.actuator;

import org.jspecify.annotations.NullMarked;
