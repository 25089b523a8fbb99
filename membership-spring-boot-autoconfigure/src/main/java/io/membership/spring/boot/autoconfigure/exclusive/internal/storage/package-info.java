/**
 * The SQL for sessions, locks and the run history, and the creation of their tables.
 * Statements run on one dedicated connection, so that an exhausted pool cannot prevent a
 * lease renewal. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import org.jspecify.annotations.NullMarked;
