package dev.quorumgate.state.command;

import dev.quorumgate.state.senders.SenderLimits;

/**
 * The size limits of the auxiliary replicated tables: the trash, OTLP senders and idempotency keys. The leader sizes
 * them for the member with the smallest heap, and includes them in each log entry. All members therefore evict the same
 * rows, but one small heap limits them all. An entry first evicts the oldest rows that exceed its quota, as far as its
 * work limit allows.
 *
 * @param trashBytes the size limit for deleted groups
 * @param senderBytes the size limit for the last values of OTLP senders
 * @param keys the maximum number of idempotency keys
 * @param borrowedBytes the size up to which live OTLP senders may exceed {@code senderBytes}, in heap that the groups
 *     leave free
 */
public record TableQuota(long trashBytes, long senderBytes, long keys, long borrowedBytes) {
    /** The quota for log entries that do not specify one. */
    public static final TableQuota UNLIMITED =
            new TableQuota(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Keeps the failure history small in a heap that has little to spare. */
    private static final long SMALL_HEAP_RESERVE_BYTES = 2 << 20;

    /** Creates a quota under which senders borrow no memory. */
    public TableQuota(long trashBytes, long senderBytes, long keys) {
        this(trashBytes, senderBytes, keys, 0);
    }

    /** Returns the size limit for the failure history, which follows from that of the trash. Part of the log format. */
    public long failureBytes() {
        return Math.max(trashBytes / 8, trashBytes / 4 * 3 - SMALL_HEAP_RESERVE_BYTES);
    }

    public long senderBytesMax() {
        return Math.max(senderBytes, borrowedBytes);
    }

    /**
     * Returns the limits of the sender table.
     *
     * @param flagBytes the value of {@code --otlp.sender-memory}
     */
    public SenderLimits senderLimits(long flagBytes, long nowNanos) {
        long reservedBytes = Math.min(flagBytes, senderBytes);
        return new SenderLimits(reservedBytes, Math.max(reservedBytes, borrowedBytes), nowNanos);
    }

    /** Returns a quota with the lower of the two limits for each table. */
    public TableQuota min(TableQuota other) {
        return new TableQuota(
                Math.min(trashBytes, other.trashBytes),
                Math.min(senderBytes, other.senderBytes),
                Math.min(keys, other.keys),
                Math.min(borrowedBytes, other.borrowedBytes));
    }
}
