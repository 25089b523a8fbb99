/**
 * The advice that the messages of several features share. This package uses no other
 * package of this module, so that each of them can use it.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.advice;

import org.jspecify.annotations.NullMarked;
