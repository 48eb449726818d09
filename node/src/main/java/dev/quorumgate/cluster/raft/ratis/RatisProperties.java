package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * The configuration of Ratis 3.3, with the reason for every key that matters. Keys that are missing here deliberately have
 * their default. Ratis ignores unknown keys, so only typed setters are used.
 */
public final class RatisProperties {
    private static final int MEBIBYTE = 1 << 20;

    private static final TimeDuration FIRST_ELECTION_MIN = millis(100);

    private RatisProperties() {}

    /**
     * Gives a running server the usual timeout for its first election. Ratis begins with a shorter one, which also limits
     * the time for votes, so no leader would ever be elected on slow networks.
     */
    public static void endQuickStart(RaftProperties properties, RaftSettings settings) {
        if (RaftServerConfigKeys.Rpc.firstElectionTimeoutMin(properties).equals(FIRST_ELECTION_MIN)) {
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, time(settings.electionTimeout()));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                    properties, time(settings.electionTimeout().dividedBy(2)));
        }
    }

    /** The properties of a node that can read and write log entries of up to {@code entryBytesMax}. */
    public static RaftProperties of(RaftSettings settings, int entryBytesMax) {
        RaftProperties properties = new RaftProperties();
        setStorage(properties, settings.storage());
        setTimes(properties, settings);
        setLog(properties, settings, entryBytesMax);
        setSnapshots(properties);
        setNetwork(properties, settings);
        setReadsAndWrites(properties, settings, entryBytesMax);
        return properties;
    }

    /**
     * For a server without a vote: its watch over the leader sleeps until it has one. Ratis 3.3 takes a lock each time this
     * watch wakes up. It waits for the end of the watch under the same lock when it gives the server a vote, so the two can
     * block each other forever. The timeouts for the first election apply until the first change of role, which is the
     * promotion here.
     */
    public static RaftProperties ofListener(RaftSettings settings, int entryBytesMax) {
        RaftProperties properties = of(settings, entryBytesMax);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(24, TimeUnit.HOURS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(25, TimeUnit.HOURS));
        return properties;
    }

    private static void setStorage(RaftProperties properties, Path storage) {
        // both default to directories below /tmp
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(DataLayout.raft(storage).toFile()));
        File removed = DataLayout.removed(storage).toFile();
        RaftServerConfigKeys.setRemovedGroupsDir(properties, removed);
    }

    private static void setTimes(RaftProperties properties, RaftSettings settings) {
        TimeDuration max = time(settings.electionTimeout());
        TimeDuration min = time(settings.electionTimeout().dividedBy(2));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        // when a node starts, there is no leader that it could disturb
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, FIRST_ELECTION_MIN);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(200));
        // for appends; RatisStarter gives vote requests more time
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.max(millis(3_000), max));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, millis(10_000));
        // also the time after which a leader that has lost its majority stands for election again; the default is 10 s
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2_000));
        RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, millis(10_000));
        RaftServerConfigKeys.setStagingTimeout(properties, millis(10_000));
        // Raft is safe across pauses, and a resumed virtual machine should simply rejoin
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.HOURS));
    }

    private static void setLog(RaftProperties properties, RaftSettings settings, int entryBytesMax) {
        // Small segments, and few of them in memory: the log is deleted by segments, and closed ones stay on the heap.
        long share = HeapBudgets.ofThisProcess().bytesOf(HeapBudgets.Part.LOG);
        long segmentBytes = Math.min(Math.min(2L * MEBIBYTE, share / 6), settings.snapshotLogBytes() / 8);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segmentBytes));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(
                properties, SizeInBytes.valueOf(Math.min(6L * MEBIBYTE, share / 2)));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(Math.min(MEBIBYTE, segmentBytes)));
        // an entry above this limit makes the leader step down, so nothing larger may reach Ratis
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(entryBytesMax));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryBytesMax + 8L));
        // BoundedAppenders limits the bytes of a request
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, 32);
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // The pause after errors, such as each attempt to reach a member that is down. By default, it grows to 7 s,
        // during which the member may return, and is zero after a thousand errors.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 300ms,2000000000");
        // with it, every isolated write appends a second entry; here, followers ask for the commit index instead
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // both would report entries as durable that are not
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // With it, a follower may receive entries while a shorter run with the same first index is still being
        // written. It then drops the rest, and answers that it has all of them. The leader would count copies that
        // do not exist, and never send those entries again.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setForceSyncNum(properties, 128);
        // the other policy truncates the log at the damage, which may drop committed entries from a voter
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    }

    private static void setSnapshots(RaftProperties properties) {
        // Ratis takes a snapshot only when it stops, which needs this trigger. SnapshotRequests takes the others.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, Long.MAX_VALUE);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
        // Eight chunks are in transit, with eight times this timeout: 8 s for half a megabyte. If the receiver dies,
        // Ratis detects that only after this time, and sends nothing to it until then. So large chunks with a long
        // timeout are no solution for slow networks.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(MEBIBYTE / 16));
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(properties, millis(1_000));
        // A member that was briefly absent catches up from the log, without a snapshot. SnapshotRequests limits the log
        // that is kept for that. It uses snapshots, and thus also bytes, while Ratis would count entries, which may
        // have megabytes each.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, false);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 0);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }

    private static void setNetwork(RaftProperties properties, RaftSettings settings) {
        GrpcConfigKeys.Server.setHost(properties, settings.listenHost());
        GrpcConfigKeys.Server.setPort(properties, settings.listenPort());
        // A leader fills its messages up to its own limit for entries, which may be higher than that of this node.
        // No memory is allocated for it.
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(1024L * MEBIBYTE));
        GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf(MEBIBYTE));
        GrpcConfigKeys.Server.setHeartbeatChannel(properties, true);
        // A member that catches up has so many requests on its heap, each with an entry of any size.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 4);
    }

    private static void setReadsAndWrites(RaftProperties properties, RaftSettings settings, int entryBytesMax) {
        // Needed to ask the leader for its commit index. These reads alone are not linearizable (see ReadIndexRounds).
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Read.setTimeout(properties, time(RaftSettings.TRY_TIMEOUT));
        RaftServerConfigKeys.Write.setElementLimit(properties, 1024);
        RaftServerConfigKeys.Write.setByteLimit(
                properties, SizeInBytes.valueOf(Math.max(32L * MEBIBYTE, 4L * entryBytesMax)));
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, time(settings.retriedFor()));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private static TimeDuration time(Duration duration) {
        return millis(duration.toMillis());
    }
}
