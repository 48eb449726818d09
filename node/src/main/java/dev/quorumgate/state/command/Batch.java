package dev.quorumgate.state.command;

import java.util.List;
import java.util.OptionalLong;

/**
 * A decoded Raft log entry, which is the input of the state machine.
 *
 * @param index the entry's log index
 * @param proposedAtNanos the time when the leader appended the entry, in Unix nanoseconds by the leader's clock
 * @param commands the commands, which are applied together in this order
 * @param format the entry's {@link LogFormat}, which selects the state machine's behavior; all versions that read a
 *     format must get the same results
 * @param trashBytesMax the trash size limit, or empty to limit the trash to its current size
 * @param quota the size limits of the auxiliary tables
 * @param origins the proposers of consecutive ranges of the commands, in order; empty for a dry run
 */
public record Batch(
        long index,
        long proposedAtNanos,
        List<Command> commands,
        int format,
        OptionalLong trashBytesMax,
        TableQuota quota,
        List<Origin> origins) {

    /**
     * Identifies a range of consecutive commands that one node proposed together.
     *
     * @param sender the ID of the proposing process, which changes whenever the node restarts
     * @param callId an increasing number that stays the same when the commands are retried
     */
    public record Origin(String sender, long callId, int commandCount) {}

    public Batch {
        commands = List.copyOf(commands);
        origins = List.copyOf(origins);
    }

    /** Creates a batch that has no proposer information and no table quota. */
    public Batch(long index, long proposedAtNanos, List<Command> commands, int format, OptionalLong trashBytesMax) {
        this(index, proposedAtNanos, commands, format, trashBytesMax, TableQuota.UNLIMITED, List.of());
    }

    /** Creates a batch in the newest log format, without a trash size limit. */
    public Batch(long index, long proposedAtNanos, List<Command> commands) {
        this(index, proposedAtNanos, commands, LogFormat.NEWEST, OptionalLong.of(Long.MAX_VALUE));
    }
}
