/**
 * The recovery of tasks that an ended process left unfinished. It calls the application's
 * {@code Heir} beans, restarts Spring Batch jobs and resubmits Spring Modulith
 * publications. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.recovery;

import org.jspecify.annotations.NullMarked;
