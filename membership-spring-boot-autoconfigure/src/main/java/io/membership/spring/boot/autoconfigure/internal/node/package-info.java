/**
 * Not for programs: makes a node of properties, and changes it when they change.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.node;

import org.jspecify.annotations.NullMarked;
