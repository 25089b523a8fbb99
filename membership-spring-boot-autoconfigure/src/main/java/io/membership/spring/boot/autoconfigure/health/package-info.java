/**
 * Health and readiness indicators for the local node, and their auto-configuration.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.health;

import org.jspecify.annotations.NullMarked;
