/**
 * The values that describe a job, its schedule and its runs. This package also reads
 * {@code @Scheduled} annotations and Spring's scheduled tasks, and computes trigger
 * times. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import org.jspecify.annotations.NullMarked;
