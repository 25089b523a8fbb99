/**
 * Not for programs: what the other packages of this library share, which may change in
 * any version, even if it is public.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal;

import org.jspecify.annotations.NullMarked;
