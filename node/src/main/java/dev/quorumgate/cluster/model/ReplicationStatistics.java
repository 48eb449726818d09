package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.NodeReport.Follower;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Statistics of Raft on this node, for its metrics.
 *
 * @param elections times that this node learned of a new leader since its start, including the first one
 * @param followers the other members as this node sees them; empty unless it leads
 * @param commits log entries that this node proposed as the leader and that were applied
 * @param commitTime sum of the times from the proposal of these entries until they were applied
 * @param longestApply longest time that a log entry has held the apply thread in the last five minutes
 * @param logSyncs writes of the log that the disk has confirmed since the start
 * @param logSyncMedian median of the recent times that the disk took to confirm a write
 * @param logSyncP99 99th percentile of these times
 * @param snapshotMillis Unix time of the newest snapshot; empty if there is none
 * @param storeBytes size of the live store, in memory and on disk; a few seconds old
 */
public record ReplicationStatistics(
        long elections,
        List<Follower> followers,
        long commits,
        Duration commitTime,
        Duration longestApply,
        long logSyncs,
        Duration logSyncMedian,
        Duration logSyncP99,
        OptionalLong snapshotMillis,
        long storeBytes) {}
