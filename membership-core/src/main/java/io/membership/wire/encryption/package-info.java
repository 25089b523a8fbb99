/**
 * Encrypts and authenticates packets, and detects replayed ones. Not API.
 */
@NullMarked
package io.membership.wire.encryption;

import org.jspecify.annotations.NullMarked;
