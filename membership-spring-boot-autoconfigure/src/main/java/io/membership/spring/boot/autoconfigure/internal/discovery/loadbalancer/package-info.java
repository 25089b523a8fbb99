/**
 * The integration with Spring Cloud LoadBalancer. It evicts cached instance lists when
 * the index changes, and temporarily ejects instances that are unreachable or keep
 * failing. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer;

import org.jspecify.annotations.NullMarked;
