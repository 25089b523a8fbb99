/**
 * Ports of the integration tests of tarantool/membership 2.5.3: one class per file, with
 * the same case order and options, on real sockets.
 */
@NullMarked
package io.membership.reference;

import org.jspecify.annotations.NullMarked;
