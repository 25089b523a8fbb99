/**
 * The beans that connect exclusive jobs to a Spring application. They implement
 * {@code ExclusiveWork}, intercept {@code @Exclusive} methods, and provide lifecycle,
 * health, metrics and runtime hints. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import org.jspecify.annotations.NullMarked;
