/**
 * Internal classes that create the node from properties and apply property changes at
 * runtime.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.node;

import org.jspecify.annotations.NullMarked;
