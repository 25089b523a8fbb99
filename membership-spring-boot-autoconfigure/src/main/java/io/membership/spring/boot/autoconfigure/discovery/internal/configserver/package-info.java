/**
 * Locates the Spring Cloud Config Server in the cluster. It queries the seeds before the
 * application context exists and reads the service index afterwards. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.configserver;

import org.jspecify.annotations.NullMarked;
