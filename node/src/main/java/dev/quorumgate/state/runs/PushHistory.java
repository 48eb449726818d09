package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.util.Arrays;
import java.util.List;

/**
 * The push times of a job or of one group, stored as the gaps between consecutive pushes. Times are Unix seconds.
 * Immutable.
 *
 * <p>The most recent gaps of each order of magnitude are kept, so the size is bounded, and a thousand pushes in one
 * night do not evict the earlier nights. Only observations are stored, so schedule learning can change without a new
 * log format.
 */
public final class PushHistory {
    /** The smallest magnitude of a long gap: 4,096 seconds or more. */
    private static final int LONG_MAGNITUDE = 13;

    private static final int LONGS_PER_PAUSE = 2;

    /** How many gaps of each magnitude are retained. Part of the log format. */
    public enum Depth {
        OF_FORMAT_6(8, 32, 0),

        /**
         * Retains enough gaps for twenty runs, for over two weeks of a twice-daily job, and for three weeks of evening
         * slowdowns.
         */
        FULL(20, 32, 21);

        private final int shortPauses;
        private final int longPauses;
        private final int olderSlowdowns;

        Depth(int shortPauses, int longPauses, int olderSlowdowns) {
            this.shortPauses = shortPauses;
            this.longPauses = longPauses;
            this.olderSlowdowns = olderSlowdowns;
        }

        /** Returns how many of the most recent gaps of a magnitude are always retained. */
        public int latest(int magnitude) {
            return magnitude >= LONG_MAGNITUDE ? longPauses : shortPauses;
        }
    }

    /**
     * The gap between two consecutive pushes.
     *
     * @param isSlowdown true if the gap is much longer than the previous gap, as at the start of a night or a quieter
     *     time of day
     */
    public record Pause(long start, long end, boolean isSlowdown) {
        public long seconds() {
            return end - start;
        }

        /** Returns the number of binary digits in the gap's length in seconds. */
        public int magnitude() {
            return Long.SIZE - Long.numberOfLeadingZeros(seconds());
        }
    }

    private final long first;
    private final long last;
    private final boolean hasRepeated;

    /**
     * The start and length of each gap, with the length negated for a slowdown. Objects would take more than twice the
     * memory.
     */
    private final long[] pauses;

    private PushHistory(long first, long last, boolean hasRepeated, long[] pauses) {
        this.first = first;
        this.last = last;
        this.hasRepeated = hasRepeated;
        this.pauses = pauses;
    }

    /** Returns the history of a single push. */
    public static PushHistory of(long time) {
        return new PushHistory(time, time, false, new long[0]);
    }

    /** Recreates a history from its stored fields. */
    public static PushHistory of(long first, long last, boolean hasRepeated, List<Pause> pauses) {
        long[] packed = new long[LONGS_PER_PAUSE * pauses.size()];
        for (int i = 0; i < pauses.size(); i++) {
            pack(pauses.get(i), packed, i);
        }
        return new PushHistory(first, last, hasRepeated, packed);
    }

    private static void pack(Pause pause, long[] into, int position) {
        into[LONGS_PER_PAUSE * position] = pause.start;
        into[LONGS_PER_PAUSE * position + 1] = pause.isSlowdown ? -pause.seconds() : pause.seconds();
    }

    public long first() {
        return first;
    }

    public long last() {
        return last;
    }

    /** Returns whether any group was pushed more than once. If not, all pushes may belong to one run on many hosts. */
    public boolean hasRepeated() {
        return hasRepeated;
    }

    /** Returns the gaps between pushes, oldest first. */
    public List<Pause> pauses() {
        Pause[] all = new Pause[size()];
        Arrays.setAll(all, this::pause);
        return List.of(all);
    }

    int size() {
        return pauses.length / LONGS_PER_PAUSE;
    }

    private Pause pause(int position) {
        long start = pauses[LONGS_PER_PAUSE * position];
        long length = pauses[LONGS_PER_PAUSE * position + 1];
        return new Pause(start, start + Math.abs(length), length < 0);
    }

    /** Returns the history after another push, or this instance if {@code time} is not after the last push. */
    public PushHistory with(long time, boolean isRepeat, Depth depth) {
        if (time <= last) {
            return this;
        }
        boolean isSlowdown = depth.olderSlowdowns > 0
                && size() > 0
                && 5 * (time - last) >= 7 * pause(size() - 1).seconds();
        Pause latest = new Pause(last, time, isSlowdown);
        int dropped = displacedBy(latest, depth);
        long[] next = Arrays.copyOf(pauses, pauses.length + (dropped < 0 ? LONGS_PER_PAUSE : 0));
        if (dropped >= 0) {
            int from = LONGS_PER_PAUSE * (dropped + 1);
            System.arraycopy(pauses, from, next, from - LONGS_PER_PAUSE, pauses.length - from);
        }
        pack(latest, next, next.length / LONGS_PER_PAUSE - 1);
        return new PushHistory(first, time, hasRepeated || isRepeat, next);
    }

    /**
     * Returns the index of the gap to evict for a new gap, or -1 if no eviction is needed. Slowdowns are retained
     * longer.
     */
    private int displacedBy(Pause latest, Depth depth) {
        int recent = depth.latest(latest.magnitude());
        int seen = 0;
        for (int i = size() - 1; i >= 0; i--) {
            Pause pause = pause(i);
            if (pause.magnitude() == latest.magnitude()
                    && ++seen >= recent
                    && (!pause.isSlowdown || seen == recent + depth.olderSlowdowns)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns this history's contribution to the state hash. */
    public long hash(long ofOwner) {
        long hash = Hash64.mix(Hash64.mix(Hash64.mix(ofOwner, first), last), hasRepeated ? 1 : 0);
        for (int i = 0; i < pauses.length; i += LONGS_PER_PAUSE) {
            hash = Hash64.mix(Hash64.mix(hash, pauses[i]), pauses[i] + pauses[i + 1]);
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PushHistory that
                && first == that.first
                && last == that.last
                && hasRepeated == that.hasRepeated
                && Arrays.equals(pauses, that.pauses);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash(0));
    }

    @Override
    public String toString() {
        return "pushes from " + first + " to " + last + (hasRepeated ? ", repeated " : " ") + pauses();
    }
}
