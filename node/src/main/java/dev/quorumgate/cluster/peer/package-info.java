/**
 * The gRPC calls between nodes outside of Raft: batch forwarding to the leader, read index and term requests, and the
 * bootstrap handshake. This package connects the interfaces of {@code raft} to the generated stubs. Start at
 * {@link dev.quorumgate.cluster.peer.PeerEndpoint} and {@link dev.quorumgate.cluster.peer.PeerClient}.
 */
@NullMarked
package dev.quorumgate.cluster.peer;

import org.jspecify.annotations.NullMarked;
