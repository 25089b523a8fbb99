/**
 * The fencing check before each commit of a run. Together with {@code storage}, this
 * package alone guarantees that a former lock holder cannot commit. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.exclusive.fencing;

import org.jspecify.annotations.NullMarked;
