/**
 * Auto-configuration for cluster-wide application events.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.event;

import org.jspecify.annotations.NullMarked;
