/**
 * Joining and leaving a cluster. This package contacts seed nodes and previously known
 * members, and warns when none of them responds. It also announces graceful leaves, and
 * reaps members that died or left long ago. This package is not public API.
 */
@NullMarked
package io.membership.swim.join;

import org.jspecify.annotations.NullMarked;
