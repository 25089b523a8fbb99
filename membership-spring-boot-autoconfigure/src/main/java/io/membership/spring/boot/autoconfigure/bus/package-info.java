/**
 * Auto-configuration that runs Spring Cloud Bus over the cluster, without a message
 * broker.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.bus;

import org.jspecify.annotations.NullMarked;
