package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.storage.codec.Proposal;
import java.util.concurrent.CompletableFuture;

/** The Raft log of this node, to which it appends while it leads. */
public interface LeaderLog {
    long term();

    /** Whether this node leads and has applied all entries of earlier terms. */
    boolean isReadyLeader();

    /** May block. Completes with the index of the entry when it was applied, or with the exception of Ratis. */
    CompletableFuture<Long> append(Proposal entry);
}
