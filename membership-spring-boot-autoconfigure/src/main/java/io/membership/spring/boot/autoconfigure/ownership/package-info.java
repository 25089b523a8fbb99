/**
 * Auto-configuration for owner-only jobs and roles, which run on one instance of the
 * cluster at a time.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.ownership;

import org.jspecify.annotations.NullMarked;
