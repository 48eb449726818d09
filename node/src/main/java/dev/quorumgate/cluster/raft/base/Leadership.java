package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;

/** This node's local knowledge of its Raft role, term, commit index and voters. */
public interface Leadership {
    NodeId self();

    /** Returns whether this node is the leader and has applied an entry of its current term. */
    boolean isReadyLeader();

    long term();

    long commitIndex();

    List<Member> voters();

    /**
     * Returns the old voters during a membership change, which must also reach a quorum, or an empty list at other
     * times.
     */
    List<Member> previousVoters();
}
