package dev.quorumgate.cluster.model;

import java.util.Optional;

/**
 * This node's Raft state.
 *
 * @param leader the name of the leader, or empty if no leader is known
 * @param commitIndex the highest log index that the node knows to be committed
 * @param appliedIndex the highest log index that the node has applied
 * @param snapshotIndex the log index of the newest snapshot, or -1 without a snapshot
 * @param members the cluster membership according to the log
 */
public record RaftStatus(
        Role role,
        Optional<String> leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        ClusterConfiguration members) {

    /** The role of a node in Raft. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** The node receives the log but does not vote, because it has not been added or promoted yet. */
        NON_VOTER,
        /** Raft is starting, or has stopped. */
        NONE
    }
}
