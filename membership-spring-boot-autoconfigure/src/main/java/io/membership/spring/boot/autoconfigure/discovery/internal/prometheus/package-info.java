/**
 * Prometheus HTTP service discovery. It converts the members' service descriptions into
 * scrape targets and does not depend on Spring Cloud. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.prometheus;

import org.jspecify.annotations.NullMarked;
