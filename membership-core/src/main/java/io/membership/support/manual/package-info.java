/**
 * The pointers from messages to the manual. This package uses no other package, so that
 * the public API can use it too. Applications must not use it.
 */
@NullMarked
package io.membership.support.manual;

import org.jspecify.annotations.NullMarked;
