/**
 * Spring Cloud service discovery and registration backed by the cluster's member list.
 * This package contains the public types and the auto-configurations. The implementation
 * is in the subpackages of {@code discovery.internal}.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery;

import org.jspecify.annotations.NullMarked;
