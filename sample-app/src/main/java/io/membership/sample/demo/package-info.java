/**
 * The demo harness, which runs several instances in one process and crashes them on
 * request. A real application needs none of it.
 */
@NullMarked
package io.membership.sample.demo;

import org.jspecify.annotations.NullMarked;
