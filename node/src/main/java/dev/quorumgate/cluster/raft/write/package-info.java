/**
 * Takes commands from the node that received them to the log of the leader. Start at
 * {@link dev.quorumgate.cluster.raft.write.Batcher}, then {@link dev.quorumgate.cluster.raft.write.EntryAppender}.
 */
@NullMarked
package dev.quorumgate.cluster.raft.write;

import org.jspecify.annotations.NullMarked;
