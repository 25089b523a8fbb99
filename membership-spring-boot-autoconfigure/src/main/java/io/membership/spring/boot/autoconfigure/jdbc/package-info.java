/**
 * Seed discovery through a table in the application's database.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.jdbc;

import org.jspecify.annotations.NullMarked;
