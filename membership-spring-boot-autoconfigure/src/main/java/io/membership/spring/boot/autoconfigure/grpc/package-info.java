/**
 * Auto-configuration for Spring gRPC, whose channels find their servers in the mesh.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.grpc;

import org.jspecify.annotations.NullMarked;
