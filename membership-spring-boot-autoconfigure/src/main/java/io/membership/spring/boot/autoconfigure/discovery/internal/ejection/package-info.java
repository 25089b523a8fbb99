/**
 * Temporarily ejects instances that are unreachable or keep failing from load balancing.
 * Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import org.jspecify.annotations.NullMarked;
