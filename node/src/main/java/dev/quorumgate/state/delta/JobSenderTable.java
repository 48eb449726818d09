package dev.quorumgate.state.delta;

import dev.quorumgate.state.senders.JobShares;
import dev.quorumgate.state.senders.SenderTombstones;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.util.Optional;

/** One job's access to the {@link Senders} table, which exports and imports share. Charges the work of each step. */
final class JobSenderTable {
    static final long SENDER_STEPS = 40;

    private static final long TOMBSTONE_BYTES_PER_STEP = 8 * EntryWorkLimiter.BYTES_PER_UNIT;

    /** The number of bytes that each change frees beyond what it adds, after the quota was lowered. */
    private static final long EXTRA_FREED_BYTES = 16 << 10;

    private final HistoryDelta history;
    private final EntryWorkLimiter work;
    private final int partition;
    private final int jobId;

    JobSenderTable(HistoryDelta history, EntryWorkLimiter work, String job) {
        this.history = history;
        this.work = work;
        this.partition = Senders.partitionOf(job);
        this.jobId = history.format().sharesTablesAmongJobs() ? JobShares.idOf(job) : partition;
    }

    /** Returns the ID under which the table counts the job's rows. */
    int jobId() {
        return jobId;
    }

    int partition() {
        return partition;
    }

    /** See {@link Senders#exportWatermarkNanos}. */
    long exportWatermarkNanos() {
        return history.senders().exportWatermarkNanos(partition);
    }

    /**
     * Returns the last export time from a sender's tombstone, or 0 if it has no tombstone. See
     * {@link SenderTombstones#lastExportNanos}.
     */
    long tombstoneSeenNanos(long id) {
        work.spendExempt(
                EntryWorkLimiter.Kind.SENDERS, 0, history.senders().tombstones().averagePageBytes() / 4);
        return history.senders().tombstones().lastExportNanos(id);
    }

    /** Stores a table that has grown from {@code bytesBefore}, and evicts up to that growth if it exceeds the quota. */
    void storeWithinQuota(Senders table, long bytesBefore, long bytesMax) {
        Senders next = table;
        while (next.bytes() > bytesBefore - EXTRA_FREED_BYTES) {
            long bytes = next.bytes();
            Optional<Senders> smaller = history.evictOneSender(next, bytesMax);
            if (smaller.isEmpty()) {
                break;
            }
            next = smaller.get();
            work.spendExempt(EntryWorkLimiter.Kind.SENDERS, estimateEvictionCost(next), bytes - next.bytes());
        }
        history.setSenders(next);
    }

    static long estimateEvictionCost(Senders senders) {
        return SENDER_STEPS
                + (senders.partitions().size() + senders.tombstones().pages().size()) / 8
                + senders.tombstones().averagePageBytes() / TOMBSTONE_BYTES_PER_STEP;
    }
}
