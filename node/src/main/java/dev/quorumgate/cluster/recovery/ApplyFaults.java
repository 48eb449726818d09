package dev.quorumgate.cluster.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the state machine fails at in the log of a data directory.
 *
 * @param skipped what a recovery would leave out, in the order of the log
 * @param remaining the error at which a recovered cluster would stop again, whatever its clients send
 */
public record ApplyFaults(List<SkippedCommand> skipped, Optional<String> remaining) {
    static final ApplyFaults NONE = new ApplyFaults(List.of(), Optional.empty());

    public ApplyFaults {
        skipped = skipped.stream()
                .sorted(Comparator.comparingLong(SkippedCommand::index))
                .toList();
    }

    public boolean isEmpty() {
        return skipped.isEmpty();
    }

    /** Returns a sentence about the first fault, which must exist. */
    public String first() {
        return "log entry " + skipped.get(0).index() + " cannot be applied: "
                + skipped.get(0).error();
    }
}
