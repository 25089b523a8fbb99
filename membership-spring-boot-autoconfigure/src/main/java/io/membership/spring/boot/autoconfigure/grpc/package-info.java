/**
 * Auto-configuration that lets Spring gRPC channels discover their servers in the
 * cluster.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.grpc;

import org.jspecify.annotations.NullMarked;
