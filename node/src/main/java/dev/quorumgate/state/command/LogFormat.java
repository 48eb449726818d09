package dev.quorumgate.state.command;

import java.util.function.IntSupplier;

/**
 * The Raft log entry formats, each named after the feature that it adds. A format determines how an entry is applied,
 * so its meaning never changes. {@code docs/internals/raft.md} has the details, and explains how members agree on a
 * format.
 */
public final class LogFormat {
    /** Supports pushes, push failures, and deleting a single group. */
    public static final int FIRST = 1;

    /** Adds cardinality limits, multi-group pushes, deletion by matchers, and wipe. */
    public static final int LIMITS = 2;

    /** Adds a work limit for deletion by matchers. */
    public static final int MATCHING_LIMIT = 3;

    /**
     * Adds imported pushes. Untyped families become compatible with counters and gauges, and batches from several nodes
     * can share an entry.
     */
    public static final int IMPORTS = 4;

    /** Adds per-job push history, the trash, deletion by keys, and restore. */
    public static final int HISTORY = 5;

    /** Adds rules and expiry. */
    public static final int RULES = 6;

    /**
     * Adds per-entry work limits with a backlog for the remaining work, changes to and expiry of individual series,
     * validation of totals, run tracking, and OTLP aggregation. Imports respect deletions.
     */
    public static final int BOUNDED_WORK = 7;

    /**
     * Guarantees that every series has its grouping labels. Also scales work limits with request size, records the
     * format in the state, and adds imports from backups.
     */
    public static final int FITTING_KEYS = 8;

    /**
     * Stores ping settings, run hosts and run intervals per group, and counts each run once. Adds retiring checks,
     * merging when a deletion is undone, and compression of large pushes.
     */
    public static final int CHECKS = 9;

    /**
     * Tracks gauges per OTLP process across exports. Summaries that were converted to histograms no longer block each
     * other.
     */
    public static final int PROCESS_GAUGES = 10;

    /** Adds the {@code sum_recent} gauge mode. */
    public static final int RECENT_SUMS = 11;

    /**
     * Corrects run counters and the undo of untyped summaries, and warns of incomplete gauge sums. Allows patterns with
     * many consecutive repetitions, and keeps a ping's other settings if its run labels are not permitted.
     */
    public static final int CORRECTED_COUNTS = 12;

    /** The highest format that the oldest compatible version reads. */
    public static final int READ_BY_ALL = MATCHING_LIMIT;

    /** The highest format that this version reads and writes. The node stops at an entry with a higher format. */
    public static final int NEWEST = CORRECTED_COUNTS;

    private LogFormat() {}

    /** Returns whether one log entry can contain batches from several nodes. */
    public static boolean supportsMultiBatchEntries(int format) {
        return format >= IMPORTS;
    }

    /**
     * Returns the format in which the leader writes an entry: normally {@code common}, the highest format that all
     * members read. The exception is {@link #RULES}, which does not change older commands. It is used only when needed,
     * so that a cluster without rules can be downgraded.
     *
     * @param needed supplies the lowest format that supports the entry's content
     */
    public static int selectEntryFormat(IntSupplier needed, int common) {
        if (common >= BOUNDED_WORK) {
            return common;
        }
        int lowest = needed.getAsInt();
        return lowest > HISTORY ? lowest : Math.min(HISTORY, common);
    }
}
