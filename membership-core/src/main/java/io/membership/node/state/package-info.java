/**
 * Holds what the other parts of a node share: the member list that application threads
 * read, error reporting and uninterruptible waits. Not API.
 */
@NullMarked
package io.membership.node.state;

import org.jspecify.annotations.NullMarked;
