/**
 * Not for programs: what this library's parts of the actuator share, and what it must not
 * show.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.actuator;

import org.jspecify.annotations.NullMarked;
