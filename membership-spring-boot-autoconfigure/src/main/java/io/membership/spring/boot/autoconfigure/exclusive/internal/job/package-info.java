/**
 * The state of each lock and job in this process. This package decides which calls run,
 * records the runs, schedules missed and repeated runs, and reports overdue jobs. Not
 * API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import org.jspecify.annotations.NullMarked;
