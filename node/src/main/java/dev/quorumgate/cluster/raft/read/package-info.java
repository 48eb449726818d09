/** Linearizable reads. Start at {@link dev.quorumgate.cluster.raft.read.ReadBarrier}. */
@NullMarked
package dev.quorumgate.cluster.raft.read;

import org.jspecify.annotations.NullMarked;
