package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.Groups;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The highest {@link LogFormat} that all members read. The leader learns it from their reports. An entry that was applied
 * proves it too, because no leader appends what a member cannot read. Thread-safe.
 */
public final class CommonFormat {
    private final WriteAdmission admission;
    private final AtomicInteger applied = new AtomicInteger(LogFormat.READ_BY_ALL);

    CommonFormat(WriteAdmission admission) {
        this.admission = admission;
    }

    public int get() {
        return Math.max(applied.get(), Math.min(admission.commonFormat(), LogFormat.NEWEST));
    }

    /** Whether all members can read entries with the batches of several nodes. */
    public boolean sharesEntries() {
        return LogFormat.sharesEntries(applied.get());
    }

    void applied(int format) {
        applied.accumulateAndGet(format, Math::max);
    }

    void loaded(Groups view) {
        applied(view.format());
    }
}
