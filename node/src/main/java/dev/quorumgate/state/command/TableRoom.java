package dev.quorumgate.state.command;

/**
 * How large the replicated tables beside the groups may be. The leader chooses it for the smallest heap of all members, and adds it to each
 * log entry. An entry first forgets the oldest rows that exceed it, as far as its work allows.
 *
 * @param trashBytes for deleted groups
 * @param senderBytes for the last values of the processes that export over OTLP
 * @param keys the number of idempotency keys
 */
public record TableRoom(long trashBytes, long senderBytes, long keys) {
    /** The room in entries that state none. */
    public static final TableRoom UNLIMITED = new TableRoom(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Returns the room that fits into both. */
    public TableRoom min(TableRoom other) {
        return new TableRoom(
                Math.min(trashBytes, other.trashBytes),
                Math.min(senderBytes, other.senderBytes),
                Math.min(keys, other.keys));
    }

    /** Returns whether no table is larger than in the other room. */
    public boolean fitsInto(TableRoom other) {
        return min(other).equals(this);
    }
}
