/**
 * The lowest layer of the protocol: the member table with its suspicions and tombstones,
 * the pause-aware clock, and the local health score. It also declares the interfaces
 * through which the protocol reaches time, the network, name resolution and the
 * application. This layer sends no messages, and calls higher layers only through
 * listeners that it declares. This package is not public API.
 */
@NullMarked
package io.membership.swim.state;

import org.jspecify.annotations.NullMarked;
