/**
 * Saves a node's incarnation and known members to a file, so that the node can rejoin its
 * cluster after a restart. Not API.
 */
@NullMarked
package io.membership.node.snapshot;

import org.jspecify.annotations.NullMarked;
