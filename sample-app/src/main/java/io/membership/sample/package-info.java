/**
 * A sample Spring Boot application that joins a cluster.
 */
@NullMarked
package io.membership.sample;

import org.jspecify.annotations.NullMarked;
