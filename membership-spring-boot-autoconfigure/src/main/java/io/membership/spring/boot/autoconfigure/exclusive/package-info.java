/**
 * Auto-configuration and properties for single-instance jobs with database locks. The
 * implementation is in the layers below {@code
 * io.membership.spring.boot.autoconfigure.internal.exclusive}.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive;

import org.jspecify.annotations.NullMarked;
