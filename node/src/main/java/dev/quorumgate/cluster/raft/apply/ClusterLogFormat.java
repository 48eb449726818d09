package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the highest {@link LogFormat} that all members can read. The leader learns the format from member status
 * reports. An applied entry also proves support for its format, because no leader appends an entry that a member cannot
 * read. Thread-safe.
 */
public final class ClusterLogFormat {
    private static final Logger logger = LoggerFactory.getLogger(ClusterLogFormat.class);

    private final WriteAdmission admission;
    private final AtomicInteger appliedFormat = new AtomicInteger(LogFormat.READ_BY_ALL);

    ClusterLogFormat(WriteAdmission admission) {
        this.admission = admission;
    }

    public int get() {
        return Math.max(appliedFormat.get(), Math.min(admission.commonFormat(), LogFormat.NEWEST));
    }

    /**
     * Returns the highest log format of any applied entry. Unlike the format derived from status reports, this value
     * survives the loss of a member.
     */
    public int recordedFormat() {
        return appliedFormat.get();
    }

    /** Returns whether appending an empty entry would raise the {@linkplain #recordedFormat recorded} log format. */
    public boolean hasUnrecordedUpgrade() {
        return LogFormat.selectEntryFormat(() -> LogFormat.FIRST, get()) > recordedFormat();
    }

    /** Returns whether all members can read log entries that combine batches from several nodes. */
    public boolean supportsSharedEntries() {
        return LogFormat.supportsMultiBatchEntries(appliedFormat.get());
    }

    void onEntryApplied(int format) {
        if (appliedFormat.getAndAccumulate(format, Math::max) < format) {
            logger.info("the cluster uses log format {}", format);
        }
    }

    void onSnapshotLoaded(StateView view) {
        onEntryApplied(view.logFormat());
    }
}
