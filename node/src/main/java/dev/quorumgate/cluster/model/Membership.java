package dev.quorumgate.cluster.model;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Changes the members of the cluster, on the leader. The caller decides whether a change is safe. Thread-safe. */
public interface Membership {
    /** The nodes that wait to be added. Only the leader knows them; empty on other nodes. */
    List<JoiningNode> waiting();

    /**
     * Changes the configuration in one step, and continues if the caller disconnects. Removed members are notified
     * afterwards. At most one voter may differ, so that each new majority shares a member with each old one.
     *
     * @param from the configuration that the caller has checked; if it is not current any more, nothing changes
     * @param to its index has no meaning
     * @param why for the log: the change and its caller
     * @return log index of the new configuration; completes exceptionally with {@link NotLeaderException}, {@link
     *     ChangeInProgressException} if another change is in progress or {@code from} is out of date, {@link
     *     MemberUnreachableException} if a new member receives nothing, or {@link NodeException} if more than one voter differs,
     *     or if Raft refuses, with its text
     */
    CompletableFuture<Long> change(
            ClusterConfiguration from, ClusterConfiguration to, String why, Consumer<ChangeProgress> progress);

    /**
     * The progress of a change.
     *
     * @param leaderIndex last log index of the leader; -1 while unknown
     * @param memberIndex last log index that the new member is known to have; -1 while unknown
     */
    record ChangeProgress(Phase phase, long leaderIndex, long memberIndex) {
        /** The steps of a change. */
        public enum Phase {
            CATCHING_UP,
            COMMITTING
        }
    }
}
