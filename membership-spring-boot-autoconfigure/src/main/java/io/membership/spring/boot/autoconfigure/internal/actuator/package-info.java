/**
 * Internal support for the actuator endpoints and health indicators, including the
 * masking of encryption keys.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.actuator;

import org.jspecify.annotations.NullMarked;
