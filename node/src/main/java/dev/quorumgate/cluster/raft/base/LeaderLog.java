package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.storage.codec.Proposal;
import java.util.concurrent.CompletableFuture;

/** Append access to the local Raft log, for use while this node is the leader. */
public interface LeaderLog {
    long term();

    /** Returns whether this node is the leader and has applied all entries of earlier terms. */
    boolean isReadyLeader();

    /**
     * Appends an entry to the log, and may block. The future completes with the entry's index once the entry is
     * applied, or fails with the Ratis exception.
     */
    CompletableFuture<Long> append(Proposal entry);
}
