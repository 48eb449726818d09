/**
 * The gRPC transport: the server on the admin port, the channels to other nodes, name resolution, deadlines and TLS.
 * This package is independent of the message types. Start at {@link dev.quorumgate.common.grpc.RpcServer} and
 * {@link dev.quorumgate.common.grpc.RpcChannels}.
 */
@NullMarked
package dev.quorumgate.common.grpc;

import org.jspecify.annotations.NullMarked;
