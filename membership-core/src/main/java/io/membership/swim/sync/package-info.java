/**
 * Anti-entropy: push-pull exchanges that repair differences between member lists that
 * gossip has missed. Peers that support digests exchange only the hash ranges that
 * differ, and other peers exchange full state. This package also recovers a node's state
 * after its process was paused. Not API.
 */
@NullMarked
package io.membership.swim.sync;

import org.jspecify.annotations.NullMarked;
