/**
 * The public API for cluster membership, failure detection and gossip, based on the SWIM
 * protocol and compatible with Tarantool's {@code membership} module. Start with
 * {@link io.membership.Membership}.
 * <p>
 * In this API, a <em>node</em> is one running instance of the protocol, and a
 * <em>member</em> is an entry in a node's member list. Each member publishes a small map
 * of metadata, called its <em>payload</em>.
 */
@NullMarked
package io.membership;

import org.jspecify.annotations.NullMarked;
