/**
 * The wire format: encodes messages as MessagePack and computes their sizes. The ciphers
 * are in {@code wire.encryption}. The public types in this package are internal, and
 * applications must not use them.
 */
@NullMarked
package io.membership.wire;

import org.jspecify.annotations.NullMarked;
