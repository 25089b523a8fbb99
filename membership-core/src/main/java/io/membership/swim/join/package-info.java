/**
 * Joining and leaving a cluster. This package contacts seeds and previously known
 * members, warns when none of them responds, announces graceful leaves, and reaps members
 * that have been dead or have left for a long time. Not API.
 */
@NullMarked
package io.membership.swim.join;

import org.jspecify.annotations.NullMarked;
