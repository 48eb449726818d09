package dev.quorumgate.state.command;

/**
 * The size limits of the auxiliary replicated tables: the trash, OTLP senders and idempotency keys. The leader sizes
 * them for the member with the smallest heap, and includes them in each log entry. All members therefore evict the same
 * rows, but one small heap limits them all. An entry first evicts the oldest rows that exceed its quota, as far as its
 * work limit allows.
 *
 * @param trashBytes the size limit for deleted groups
 * @param senderBytes the size limit for the last values of OTLP senders
 * @param keys the maximum number of idempotency keys
 */
public record TableQuota(long trashBytes, long senderBytes, long keys) {
    /** The quota for log entries that do not specify one. */
    public static final TableQuota UNLIMITED = new TableQuota(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Returns a quota with the lower of the two limits for each table. */
    public TableQuota min(TableQuota other) {
        return new TableQuota(
                Math.min(trashBytes, other.trashBytes),
                Math.min(senderBytes, other.senderBytes),
                Math.min(keys, other.keys));
    }

    /** Returns whether no limit exceeds the corresponding limit of {@code other}. */
    public boolean fitsInto(TableQuota other) {
        return min(other).equals(this);
    }
}
