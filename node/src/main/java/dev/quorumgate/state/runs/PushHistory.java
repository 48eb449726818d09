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
 *
 * <p>{@code History} keeps one per job, because many jobs use a new grouping key for each run.
 */
public final class PushHistory {
    /** The smallest magnitude of a long gap: 4,096 seconds or more. */
    private static final int LONG_MAGNITUDE = 13;

    private static final int LONGS_PER_GAP = 2;

    /** How many gaps of each magnitude are retained. Part of the log format. */
    public enum Retention {
        OF_FORMAT_6(8, 32, 0),

        /**
         * Retains enough gaps for twenty runs, for over two weeks of a twice-daily job, and for three weeks of evening
         * slowdowns.
         */
        FULL(20, 32, 21);

        private final int shortGaps;
        private final int longGaps;
        private final int olderSlowdowns;

        Retention(int shortGaps, int longGaps, int olderSlowdowns) {
            this.shortGaps = shortGaps;
            this.longGaps = longGaps;
            this.olderSlowdowns = olderSlowdowns;
        }

        /** Returns how many of the most recent gaps of a magnitude are always retained. */
        public int recentGapsMax(int magnitude) {
            return magnitude >= LONG_MAGNITUDE ? longGaps : shortGaps;
        }
    }

    /**
     * The gap between two consecutive pushes.
     *
     * @param isSlowdown true if the gap is much longer than the previous gap, as at the start of a night or a quieter
     *     time of day
     */
    public record Gap(long start, long end, boolean isSlowdown) {
        public long seconds() {
            return end - start;
        }

        /** Returns the number of binary digits in the gap's length in seconds. */
        public int magnitude() {
            return Long.SIZE - Long.numberOfLeadingZeros(seconds());
        }
    }

    private final long firstPushSeconds;
    private final long lastPushSeconds;
    private final boolean hasRepeatedPush;

    /**
     * The start and length of each gap, with the length negated for a slowdown. Objects would take more than twice the
     * memory.
     */
    private final long[] gaps;

    private PushHistory(long firstPushSeconds, long lastPushSeconds, boolean hasRepeatedPush, long[] gaps) {
        this.firstPushSeconds = firstPushSeconds;
        this.lastPushSeconds = lastPushSeconds;
        this.hasRepeatedPush = hasRepeatedPush;
        this.gaps = gaps;
    }

    /** Returns the history of a single push. */
    public static PushHistory of(long time) {
        return new PushHistory(time, time, false, new long[0]);
    }

    /** Recreates a history from its stored fields. */
    public static PushHistory of(long firstPushSeconds, long lastPushSeconds, boolean hasRepeatedPush, List<Gap> gaps) {
        long[] packed = new long[LONGS_PER_GAP * gaps.size()];
        for (int i = 0; i < gaps.size(); i++) {
            pack(gaps.get(i), packed, i);
        }
        return new PushHistory(firstPushSeconds, lastPushSeconds, hasRepeatedPush, packed);
    }

    private static void pack(Gap gap, long[] target, int position) {
        target[LONGS_PER_GAP * position] = gap.start;
        target[LONGS_PER_GAP * position + 1] = gap.isSlowdown ? -gap.seconds() : gap.seconds();
    }

    public long firstPushSeconds() {
        return firstPushSeconds;
    }

    public long lastPushSeconds() {
        return lastPushSeconds;
    }

    /** Returns whether any group was pushed more than once. If not, all pushes may belong to one run on many hosts. */
    public boolean hasRepeatedPush() {
        return hasRepeatedPush;
    }

    /** Returns the gaps between pushes, oldest first. */
    public List<Gap> gaps() {
        Gap[] unpacked = new Gap[size()];
        Arrays.setAll(unpacked, this::gapAt);
        return List.of(unpacked);
    }

    int size() {
        return gaps.length / LONGS_PER_GAP;
    }

    private Gap gapAt(int position) {
        long start = gaps[LONGS_PER_GAP * position];
        long length = gaps[LONGS_PER_GAP * position + 1];
        return new Gap(start, start + Math.abs(length), length < 0);
    }

    /** Returns the history after another push, or this instance if {@code time} is not after the last push. */
    public PushHistory with(long time, boolean isRepeat, Retention retention) {
        if (time <= lastPushSeconds) {
            return this;
        }
        boolean isSlowdown = retention.olderSlowdowns > 0
                && size() > 0
                && 5 * (time - lastPushSeconds) >= 7 * gapAt(size() - 1).seconds();
        Gap latest = new Gap(lastPushSeconds, time, isSlowdown);
        int evicted = findGapToEvict(latest, retention);
        long[] next = Arrays.copyOf(gaps, gaps.length + (evicted < 0 ? LONGS_PER_GAP : 0));
        if (evicted >= 0) {
            int from = LONGS_PER_GAP * (evicted + 1);
            System.arraycopy(gaps, from, next, from - LONGS_PER_GAP, gaps.length - from);
        }
        pack(latest, next, next.length / LONGS_PER_GAP - 1);
        return new PushHistory(firstPushSeconds, time, hasRepeatedPush || isRepeat, next);
    }

    /**
     * Returns the index of the gap to evict for a new gap, or -1 if no eviction is needed. Slowdowns are retained
     * longer.
     */
    private int findGapToEvict(Gap latest, Retention retention) {
        int recent = retention.recentGapsMax(latest.magnitude());
        int seen = 0;
        for (int i = size() - 1; i >= 0; i--) {
            Gap gap = gapAt(i);
            if (gap.magnitude() == latest.magnitude()
                    && ++seen >= recent
                    && (!gap.isSlowdown || seen == recent + retention.olderSlowdowns)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns this history's contribution to the state hash. */
    public long hash(long ownerHash) {
        long hash = Hash64.mix(
                Hash64.mix(Hash64.mix(ownerHash, firstPushSeconds), lastPushSeconds), hasRepeatedPush ? 1 : 0);
        for (int i = 0; i < gaps.length; i += LONGS_PER_GAP) {
            hash = Hash64.mix(Hash64.mix(hash, gaps[i]), gaps[i] + gaps[i + 1]);
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PushHistory that
                && firstPushSeconds == that.firstPushSeconds
                && lastPushSeconds == that.lastPushSeconds
                && hasRepeatedPush == that.hasRepeatedPush
                && Arrays.equals(gaps, that.gaps);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash(0));
    }

    @Override
    public String toString() {
        return "pushes from " + firstPushSeconds + " to " + lastPushSeconds + (hasRepeatedPush ? ", repeated " : " ")
                + gaps();
    }
}
