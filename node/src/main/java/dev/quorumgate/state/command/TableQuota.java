package dev.quorumgate.state.command;

/**
 * The size limits of the replicated tables beside the groups. The leader chooses them for the smallest heap of all members, and adds them to each
 * log entry. All members thus evict the same rows, at the price that one small heap limits them all. An entry first evicts the oldest rows that
 * exceed its quota, as far as its work limit allows.
 *
 * @param trashBytes for deleted groups
 * @param senderBytes for the last values of the processes that export over OTLP
 * @param keys the number of idempotency keys
 */
public record TableQuota(long trashBytes, long senderBytes, long keys) {
    /** The quota in entries that state none. */
    public static final TableQuota UNLIMITED = new TableQuota(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Returns the quota that fits into both. */
    public TableQuota min(TableQuota other) {
        return new TableQuota(
                Math.min(trashBytes, other.trashBytes),
                Math.min(senderBytes, other.senderBytes),
                Math.min(keys, other.keys));
    }

    /** Returns whether no table is larger than in the other quota. */
    public boolean fitsInto(TableQuota other) {
        return min(other).equals(this);
    }
}
