package dev.quorumgate.cluster.model;

import java.util.Optional;

/**
 * The state of Raft on this node.
 *
 * @param leader name of the leader that the node knows
 * @param commitIndex highest log index that the node knows to be committed
 * @param appliedIndex highest log index in the view of the node
 * @param snapshotIndex log index of the newest snapshot; -1 if there is none
 * @param members the configuration in the log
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
        /** The node receives the log and has no vote: it was not promoted yet, or waits to be added. */
        NON_VOTER,
        /** Raft is starting, or has stopped. */
        NONE
    }
}
