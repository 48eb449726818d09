/**
 * The calls between the nodes of a cluster outside of Raft, over gRPC: sending a batch to the leader, read indices,
 * terms, and the greeting before a first start. It connects the interfaces of {@code raft} with the generated stubs.
 * Start at {@link dev.quorumgate.cluster.peer.PeerEndpoint} and {@link dev.quorumgate.cluster.peer.PeerClient}.
 */
@NullMarked
package dev.quorumgate.cluster.peer;

import org.jspecify.annotations.NullMarked;
