/**
 * Delivers events to application listeners on dedicated threads with bounded queues, so
 * that a listener never blocks the protocol. Not API.
 */
@NullMarked
package io.membership.node.listeners;

import org.jspecify.annotations.NullMarked;
