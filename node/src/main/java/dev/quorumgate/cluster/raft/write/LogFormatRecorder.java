package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.raft.apply.ClusterLogFormat;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.Futures;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Appends an empty entry when the leader learns that all members support a higher log format. Otherwise the cluster
 * would fall back to the old format if it lost a member before its next write. Thread-safe.
 */
public final class LogFormatRecorder {
    private final ClusterLogFormat format;
    private final BarrierAppender markers;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    public LogFormatRecorder(ClusterLogFormat format, BarrierAppender markers) {
        this.format = format;
        this.markers = markers;
    }

    /**
     * Appends an empty entry if this node is the leader and the cluster's log format is not yet recorded. After a
     * failure, the next call retries.
     */
    public void record() {
        if (format.isUnrecorded() && isUnderWay.compareAndSet(false, true)) {
            // Ratis may never respond if the term ends.
            Futures.whenDone(
                    markers.append().orTimeout(RaftSettings.TRY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                    (index, failure) -> isUnderWay.set(false));
        }
    }
}
