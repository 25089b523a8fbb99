/**
 * Receives, verifies and disseminates rumors (gossiped member states). This layer decides
 * which rumors are applied to the member table, refutes incorrect rumors about the local
 * member, and piggybacks queued rumors on outgoing packets. It also limits the traffic to
 * addresses that have not responded yet, and depends only on the state layer. Not API.
 */
@NullMarked
package io.membership.swim.gossip;

import org.jspecify.annotations.NullMarked;
