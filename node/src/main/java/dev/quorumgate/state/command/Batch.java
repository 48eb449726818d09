package dev.quorumgate.state.command;

import java.util.List;
import java.util.OptionalLong;

/**
 * One log entry as the state machine sees it.
 *
 * @param index index of the entry in the log
 * @param proposedAtNanos when the leader appended the entry, in Unix nanoseconds by the leader's clock
 * @param commands applied in this order, as a whole
 * @param format the {@link LogFormat} of the entry, which selects the rules; older versions must get the same results from the formats that they read
 * @param trashBytesMax room for deleted groups; empty for as much as they take now
 * @param quota for the tables beside the groups
 * @param origins the parts of the commands, in their order; empty for a trial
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
     * Consecutive commands that one node has sent together.
     *
     * @param sender differs after each start of that node
     * @param callId grows, and stays the same if the commands are sent again
     */
    public record Origin(String sender, long callId, int commands) {}

    public Batch {
        commands = List.copyOf(commands);
        origins = List.copyOf(origins);
    }

    /** Creates a batch without origins. */
    public Batch(long index, long proposedAtNanos, List<Command> commands, int format, OptionalLong trashBytesMax) {
        this(index, proposedAtNanos, commands, format, trashBytesMax, TableQuota.UNLIMITED, List.of());
    }

    /** Creates a batch that the current rules apply to, without a limit on the trash. */
    public Batch(long index, long proposedAtNanos, List<Command> commands) {
        this(index, proposedAtNanos, commands, LogFormat.NEWEST, OptionalLong.of(Long.MAX_VALUE));
    }
}
