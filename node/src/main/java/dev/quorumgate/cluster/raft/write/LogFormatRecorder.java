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
    private final BarrierAppender barriers;
    private final AtomicBoolean isInFlight = new AtomicBoolean();

    public LogFormatRecorder(ClusterLogFormat format, BarrierAppender barriers) {
        this.format = format;
        this.barriers = barriers;
    }

    /**
     * Appends an empty entry if this node is the leader and the cluster's log format is not yet recorded. After a
     * failure, the next call retries.
     */
    public void recordIfNeeded() {
        if (format.hasUnrecordedUpgrade() && isInFlight.compareAndSet(false, true)) {
            // Ratis may never respond if the term ends.
            Futures.whenDone(
                    barriers.append().orTimeout(RaftSettings.ATTEMPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                    (index, failure) -> isInFlight.set(false));
        }
    }
}
