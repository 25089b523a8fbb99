/**
 * Creates the library's threads and waits for them. Not API.
 */
@NullMarked
package io.membership.concurrent;

import org.jspecify.annotations.NullMarked;
