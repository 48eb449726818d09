package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;

/** The leadership of this node, as it knows it. */
public interface Leadership {
    NodeId self();

    /** Whether it leads and has applied an entry of its own term. */
    boolean isReadyLeader();

    long term();

    long commitIndex();

    List<Member> voters();

    /** During a membership change, the voters before it, of whom a majority is needed as well; otherwise empty. */
    List<Member> previousVoters();
}
