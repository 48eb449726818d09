package dev.quorumgate.cluster.model;

import java.util.Comparator;

/**
 * A position in a Raft log. The longer of two logs of a cluster, by this order, contains all committed entries of the other
 * one, if it belongs to a member of a majority.
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    /** Before the first entry. */
    public static final LogPosition START = new LogPosition(0, -1);

    private static final Comparator<LogPosition> ORDER =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    @Override
    public int compareTo(LogPosition other) {
        return ORDER.compare(this, other);
    }
}
