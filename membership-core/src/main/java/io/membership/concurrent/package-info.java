/**
 * Creates and awaits the library's threads, and recovers them from errors. Not API.
 */
@NullMarked
package io.membership.concurrent;

import org.jspecify.annotations.NullMarked;
