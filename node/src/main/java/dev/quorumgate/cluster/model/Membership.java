package dev.quorumgate.cluster.model;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Changes the cluster membership on the leader. The caller is responsible for checking that a change is safe.
 * Thread-safe.
 */
public interface Membership {
    /** Returns the nodes that are waiting to be added, or an empty list if this node is not the leader. */
    List<JoiningNode> joiningNodes();

    /**
     * Changes the configuration in one step, even if the caller disconnects, and then notifies removed members. At most
     * one voter may differ, so that old and new quorums always overlap.
     *
     * @param from the configuration that the caller has checked; nothing changes if it is no longer current
     * @param to the new configuration, whose index is ignored
     * @param description a description of the change and its requester, for logging
     * @return the log index of the new configuration. Fails with {@link NotLeaderException}, with
     *     {@link ChangeInProgressException} if another change is in progress or {@code from} is outdated, with
     *     {@link MemberUnreachableException} if a new member receives no entries, or with {@link NodeException} if more
     *     than one voter differs or Raft rejects the change (with Raft's message)
     */
    CompletableFuture<Long> changeConfiguration(
            ClusterConfiguration from, ClusterConfiguration to, String description, Consumer<ChangeProgress> progress);

    /**
     * The progress of a membership change.
     *
     * @param leaderIndex the leader's last log index, or -1 if unknown
     * @param memberIndex the last log index that the new member is known to have, or -1 if unknown
     */
    record ChangeProgress(Phase phase, long leaderIndex, long memberIndex) {
        /** The phases of a membership change. */
        public enum Phase {
            CATCHING_UP,
            COMMITTING
        }
    }
}
