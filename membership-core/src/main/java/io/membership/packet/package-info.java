/**
 * The protocol's messages, and the rumors and payloads that they contain, independent of
 * the wire encoding. This package is internal: applications must not use it.
 */
@NullMarked
package io.membership.packet;

import org.jspecify.annotations.NullMarked;
