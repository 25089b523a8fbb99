/**
 * Receives, verifies and disseminates rumors (gossiped member states). This package
 * decides which rumors are applied to the member table, refutes incorrect rumors about
 * the local member, and spreads rumors. It broadcasts new rumors immediately, repeats
 * them in gossip rounds, and piggybacks them on outgoing packets. It limits the traffic
 * to addresses that have not responded yet. Of the other protocol layers, it depends only
 * on {@code swim.state}. This package is not public API.
 */
@NullMarked
package io.membership.swim.gossip;

import org.jspecify.annotations.NullMarked;
