/**
 * The load balancing settings of each called service. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.settings;

import org.jspecify.annotations.NullMarked;
