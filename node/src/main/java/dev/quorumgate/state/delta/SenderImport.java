package dev.quorumgate.state.delta;

import dev.quorumgate.state.command.GroupBackupState.SavedSender;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.StreamValues;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Adds one job's senders from a backup, unless this cluster may have seen later values. Single-use. */
public final class SenderImport {
    /** The key under which an imported row keeps the time of its last export before the backup. */
    private static final long IMPORTED_SEEN_NANOS = -103;

    private final HistoryDelta history;
    private final EntryWorkLimiter work;
    private final JobSenderTable jobTable;
    private final long timeNanos;
    private long importedBytes;

    public SenderImport(HistoryDelta history, EntryWorkLimiter work, String job, long timeNanos) {
        this.history = history;
        this.work = work;
        this.jobTable = new JobSenderTable(history, work, job);
        this.timeNanos = timeNanos;
    }

    /**
     * Adds the senders, and evicts others if the table exceeds its quota.
     *
     * @param replaces true if no stored total includes what this cluster has counted for the job
     * @return true if this cluster may have counted a part of the saved values itself
     */
    public boolean addAll(List<SavedSender> senders, boolean replaces) {
        boolean isKnown = false;
        for (SavedSender sender : senders) {
            isKnown |= add(toRow(sender), replaces);
        }
        jobTable.storeWithinQuota(history.senders(), history.senders().bytes() - importedBytes, Long.MAX_VALUE);
        return isKnown;
    }

    private Sender toRow(SavedSender saved) {
        long seenNanos = Math.min(saved.seenNanos(), timeNanos);
        SortedMap<Long, byte[]> values = new TreeMap<>(saved.values());
        values.put(
                IMPORTED_SEEN_NANOS,
                ByteBuffer.allocate(Long.BYTES).putLong(seenNanos).array());
        Sender row = new Sender(
                saved.id(),
                jobTable.jobId(),
                saved.startNanos(),
                seenNanos,
                saved.mayHaveBeenEvicted(),
                0,
                StreamValues.NONE.with(values));
        work.spendExempt(EntryWorkLimiter.Kind.SENDERS, JobSenderTable.SENDER_STEPS + values.size(), row.bytes());
        return row;
    }

    private boolean add(Sender row, boolean replaces) {
        Senders table = history.senders();
        Sender known = table.byId().get(row.id());
        if (known != null) {
            boolean isReplaced = replaces && known.job() == row.job();
            byte[] imported = known.values().get(IMPORTED_SEEN_NANOS);
            long baseNanos = imported == null ? 0 : ByteBuffer.wrap(imported).getLong();
            // A later backup replaces the row of an earlier one, unless the process has exported since.
            if (!isReplaced && (row.seenNanos() <= baseNanos || known.seenNanos() != baseNanos)) {
                return row.seenNanos() > baseNanos;
            }
        } else if (jobTable.tombstoneSeenNanos(row.id()) != 0) {
            return true;
        } else if (row.seenNanos() <= jobTable.exportWatermarkNanos()) {
            return false; // its next export only sets a baseline
        }
        importedBytes += row.bytes();
        history.setSenders(table.with(row));
        return false;
    }
}
