/**
 * Auto-configuration and properties for single-instance jobs with database locks. The
 * implementation is in the layers below {@code
 * exclusive.internal}.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.exclusive;

import org.jspecify.annotations.NullMarked;
