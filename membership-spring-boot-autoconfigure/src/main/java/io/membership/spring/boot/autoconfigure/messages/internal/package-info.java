/**
 * What the test kit needs from typed messages. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.messages.internal;

import org.jspecify.annotations.NullMarked;
