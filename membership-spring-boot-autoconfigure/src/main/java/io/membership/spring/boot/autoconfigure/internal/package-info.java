/**
 * Internal utilities that the other packages of this library share. Types in this package
 * and its subpackages are not API, even if they are public, and may change in any
 * release.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal;

import org.jspecify.annotations.NullMarked;
