/**
 * Internal: the service description that a member publishes in its payload. This package
 * does not depend on Spring Cloud.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.metadata;

import org.jspecify.annotations.NullMarked;
