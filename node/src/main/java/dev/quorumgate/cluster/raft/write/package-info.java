/**
 * The write path, which delivers commands from the receiving node to the leader's Raft log. Start at
 * {@link dev.quorumgate.cluster.raft.write.Batcher}, then {@link dev.quorumgate.cluster.raft.write.EntryAppender}.
 */
@NullMarked
package dev.quorumgate.cluster.raft.write;

import org.jspecify.annotations.NullMarked;
