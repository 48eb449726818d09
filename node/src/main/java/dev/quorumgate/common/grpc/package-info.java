/**
 * The gRPC server of a node, on the admin port, and the channels to other nodes: addresses, deadlines and TLS. This
 * package does not know the messages. Start at {@link dev.quorumgate.common.grpc.RpcServer} and
 * {@link dev.quorumgate.common.grpc.RpcChannels}.
 */
@NullMarked
package dev.quorumgate.common.grpc;

import org.jspecify.annotations.NullMarked;
