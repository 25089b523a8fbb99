/**
 * Utilities that several features share. They know no feature. Types in a package named
 * {@code internal} and in its subpackages are not API, even if they are public, and may
 * change in any release.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal;

import org.jspecify.annotations.NullMarked;
