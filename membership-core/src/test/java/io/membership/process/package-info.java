/**
 * Helpers that start, pause and observe nodes in child processes.
 */
@NullMarked
package io.membership.process;

import org.jspecify.annotations.NullMarked;
