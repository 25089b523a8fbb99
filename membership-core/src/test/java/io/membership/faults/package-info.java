/**
 * Fault injection tests with real nodes, each in its own Linux network namespace.
 */
@NullMarked
package io.membership.faults;

import org.jspecify.annotations.NullMarked;
