/**
 * Implements {@link io.membership.Ownership}. Each node computes the owner of a key
 * locally, by rendezvous hashing over the members that participate in a job, so no
 * coordination is needed. This package is internal: applications must not use it.
 */
@NullMarked
package io.membership.ownership;

import org.jspecify.annotations.NullMarked;
