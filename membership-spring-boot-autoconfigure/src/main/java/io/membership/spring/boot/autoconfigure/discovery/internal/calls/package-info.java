/**
 * Follows each load-balanced call, classifies its outcome, and measures the load of each
 * instance. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import org.jspecify.annotations.NullMarked;
