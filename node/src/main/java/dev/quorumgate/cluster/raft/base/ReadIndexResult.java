package dev.quorumgate.cluster.raft.base;

import java.util.List;

/** The result of a request for a read index. */
public sealed interface ReadIndexResult {
    /** A view that includes this index has every write that was acknowledged before the request. */
    record Confirmed(long index) implements ReadIndexResult {}

    /**
     * No majority confirmed the leader.
     *
     * @param silentMembers names of the voters that did not answer
     */
    record Unconfirmed(String reason, List<String> silentMembers) implements ReadIndexResult {}
}
