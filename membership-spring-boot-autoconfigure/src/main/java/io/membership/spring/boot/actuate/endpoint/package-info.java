/**
 * Actuator endpoints for the member list, status history, encryption keys, ownership,
 * exclusive jobs and Prometheus targets.
 */
@NullMarked
package io.membership.spring.boot.actuate.endpoint;

import org.jspecify.annotations.NullMarked;
