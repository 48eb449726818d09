package dev.quorumgate.cluster.raft.base;

import java.util.List;

/** The result of asking the leader for a Raft read index. */
public sealed interface ReadIndexResult {
    /**
     * A read index confirmed by a quorum. The state at this index includes every write acknowledged before the request.
     */
    record Confirmed(long index) implements ReadIndexResult {}

    /**
     * No read index is available, because no quorum confirmed the leader.
     *
     * @param unreachableMembers the names of the voters that did not respond
     */
    record Unconfirmed(String reason, List<String> unreachableMembers) implements ReadIndexResult {}
}
