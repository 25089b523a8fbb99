/**
 * The history of recent membership changes, as observed by this node.
 */
@NullMarked
package io.membership.spring.boot.history;

import org.jspecify.annotations.NullMarked;
