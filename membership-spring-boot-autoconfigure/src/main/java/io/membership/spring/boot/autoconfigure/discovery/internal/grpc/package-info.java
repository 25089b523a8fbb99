/**
 * Lets Spring gRPC channels discover their servers in the cluster. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.grpc;

import org.jspecify.annotations.NullMarked;
