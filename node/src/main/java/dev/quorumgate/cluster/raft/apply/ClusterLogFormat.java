package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The highest {@link LogFormat} that all members read. The leader learns it from their reports. An entry that was applied
 * proves it too, because no leader appends what a member cannot read. Thread-safe.
 */
public final class ClusterLogFormat {
    private static final Logger logger = LoggerFactory.getLogger(ClusterLogFormat.class);

    private final WriteAdmission admission;
    private final AtomicInteger applied = new AtomicInteger(LogFormat.READ_BY_ALL);

    ClusterLogFormat(WriteAdmission admission) {
        this.admission = admission;
    }

    public int get() {
        return Math.max(applied.get(), Math.min(admission.commonFormat(), LogFormat.NEWEST));
    }

    /** The highest format of the applied entries. Unlike the reports, it outlasts the loss of a member. */
    public int recorded() {
        return applied.get();
    }

    /** Whether an entry without commands would raise the {@linkplain #recorded recorded} format. */
    public boolean isUnrecorded() {
        return LogFormat.toStamp(() -> LogFormat.FIRST, get()) > recorded();
    }

    /** Whether all members can read entries with the batches of several nodes. */
    public boolean sharesEntries() {
        return LogFormat.sharesEntries(applied.get());
    }

    void applied(int format) {
        if (applied.getAndAccumulate(format, Math::max) < format) {
            logger.info("the cluster uses log format {}", format);
        }
    }

    void loaded(StateView view) {
        applied(view.format());
    }
}
