/**
 * Cluster-wide application events, which are delivered to the listeners of every
 * instance.
 */
@NullMarked
package io.membership.spring.boot.event;

import org.jspecify.annotations.NullMarked;
