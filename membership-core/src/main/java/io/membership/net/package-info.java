/**
 * Networking for a node: UDP and TCP sockets, the event loop that serves them, DNS
 * resolution and local address detection. {@link io.membership.net.Platform} abstracts
 * these services, so that tests can simulate them.
 */
@NullMarked
package io.membership.net;

import org.jspecify.annotations.NullMarked;
