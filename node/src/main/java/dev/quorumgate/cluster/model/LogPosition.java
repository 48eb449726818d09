package dev.quorumgate.cluster.model;

import java.util.Comparator;

/**
 * A position in a Raft log, ordered by term and then by index. Among the logs of a quorum, the log that ends at the
 * highest position contains all committed entries.
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    /** The position before the first log entry. */
    public static final LogPosition START = new LogPosition(0, -1);

    private static final Comparator<LogPosition> ORDER =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    @Override
    public int compareTo(LogPosition other) {
        return ORDER.compare(this, other);
    }
}
