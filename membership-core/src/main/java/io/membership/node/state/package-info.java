/**
 * Holds what the other parts of a node share: the member list that application threads
 * read and error reporting. Not API.
 */
@NullMarked
package io.membership.node.state;

import org.jspecify.annotations.NullMarked;
