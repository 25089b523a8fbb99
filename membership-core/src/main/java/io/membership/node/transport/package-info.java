/**
 * Sends and receives a node's packets by UDP or TCP, encrypts them, tracks the addresses
 * of members, and reports dropped packets. {@code TcpFallback} chooses the transport for
 * each packet. Not API.
 */
@NullMarked
package io.membership.node.transport;

import org.jspecify.annotations.NullMarked;
