/**
 * Work that one process does at a time, with the application's database as the judge.
 */
@NullMarked
package io.membership.spring.boot.exclusive;

import org.jspecify.annotations.NullMarked;
