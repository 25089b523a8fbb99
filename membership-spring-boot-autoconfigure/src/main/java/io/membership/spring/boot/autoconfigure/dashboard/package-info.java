/**
 * A web dashboard that shows this node's member list in real time, and its
 * auto-configuration.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.dashboard;

import org.jspecify.annotations.NullMarked;
