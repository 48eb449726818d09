package dev.quorumgate.cluster.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state machine failures found while replaying a data directory's Raft log.
 *
 * @param skipped the commands that a recovery would skip, in log order
 * @param remainingError the error that would stop the recovered cluster again, regardless of client requests, or empty
 *     if none was found
 */
public record ApplyFaults(List<SkippedCommand> skipped, Optional<String> remainingError) {
    static final ApplyFaults NONE = new ApplyFaults(List.of(), Optional.empty());

    public ApplyFaults {
        skipped = skipped.stream()
                .sorted(Comparator.comparingLong(SkippedCommand::index))
                .toList();
    }

    public boolean isEmpty() {
        return skipped.isEmpty();
    }

    /** Returns an error message for the first skipped command, which must exist. */
    public String describeFirstFault() {
        return "log entry " + skipped.get(0).index() + " cannot be applied: "
                + skipped.get(0).error();
    }
}
