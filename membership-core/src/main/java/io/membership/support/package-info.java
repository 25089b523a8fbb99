/**
 * Small tools that know nothing of the protocol, for all packages of the engine and not
 * for programs.
 */
@NullMarked
package io.membership.support;

import org.jspecify.annotations.NullMarked;
