/**
 * Single-instance jobs, based on a lock in the application's database. Start with
 * {@link io.membership.spring.boot.exclusive.Exclusive} or
 * {@link io.membership.spring.boot.exclusive.ExclusiveWork}.
 */
@NullMarked
package io.membership.spring.boot.exclusive;

import org.jspecify.annotations.NullMarked;
