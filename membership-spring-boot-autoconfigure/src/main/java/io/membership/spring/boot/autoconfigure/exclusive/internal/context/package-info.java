/**
 * The lease of the current thread. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive.internal.context;

import org.jspecify.annotations.NullMarked;
