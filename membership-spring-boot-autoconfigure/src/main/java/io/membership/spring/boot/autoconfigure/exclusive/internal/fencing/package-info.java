/**
 * The fencing check, which verifies before each commit of an exclusive job that the
 * process still holds the lock. The guarantee that a former holder cannot commit depends
 * only on this package and {@code storage}. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.fencing;

import org.jspecify.annotations.NullMarked;
