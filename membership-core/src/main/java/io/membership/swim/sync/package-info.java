/**
 * Anti-entropy: push-pull exchanges that repair the differences between member lists that
 * remain after gossip. Peers that support digests (hashes of the member list) exchange
 * only the parts that differ. Other peers exchange full member states. This package also
 * recovers a node's state after its process was paused. This package is not public API.
 */
@NullMarked
package io.membership.swim.sync;

import org.jspecify.annotations.NullMarked;
