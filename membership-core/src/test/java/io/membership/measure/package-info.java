/**
 * Measurements with real nodes on real sockets, in processes that are killed and paused
 * by signals.
 */
@NullMarked
package io.membership.measure;

import org.jspecify.annotations.NullMarked;
