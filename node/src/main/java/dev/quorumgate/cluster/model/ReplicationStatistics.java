package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.NodeReport.Follower;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * This node's Raft statistics, which are exported as metrics.
 *
 * @param elections the number of new leaders that this node has seen since startup, including the first
 * @param followers the replication status of the other members, or empty if this node is not the leader
 * @param commits the number of applied log entries that this node proposed as leader
 * @param commitTime the total time from proposing to applying those entries
 * @param longestApply the longest time spent applying one log entry in the last five minutes
 * @param logSyncs the number of Raft log fsyncs since startup
 * @param logSyncMedian the median of the recent fsync latencies
 * @param logSyncP99 the 99th percentile of the recent fsync latencies
 * @param snapshotMillis the Unix time of the newest snapshot, or empty without a snapshot
 * @param storeBytes the size of the live store, in memory and on disk; a few seconds old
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
