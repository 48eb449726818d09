package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.util.Arrays;
import java.util.List;

/**
 * When a job has pushed, to any of its groups, or when one group was pushed. It keeps the latest pauses of each order of magnitude. So a thousand
 * pushes in one night do not displace the nights before, and the size is limited. These are only facts: conclusions can change without a new
 * format of the log. Times are Unix seconds. Immutable.
 */
public final class PushHistory {
    /** From 4,096 seconds on. */
    private static final int LONG_MAGNITUDE = 13;

    private static final int LONGS_PER_PAUSE = 2;

    /** The number of pauses of one magnitude that are kept. This belongs to the format of the log. */
    public enum Depth {
        OF_FORMAT_6(8, 32, 0),

        /** Enough for twenty runs, for more than two weeks of a job that runs twice a day, and for three weeks of slower evenings. */
        FULL(20, 32, 21);

        private final int shortPauses;
        private final int longPauses;
        private final int olderSlowdowns;

        Depth(int shortPauses, int longPauses, int olderSlowdowns) {
            this.shortPauses = shortPauses;
            this.longPauses = longPauses;
            this.olderSlowdowns = olderSlowdowns;
        }

        /** Returns how many of the latest pauses of a magnitude are kept without a gap. */
        public int latest(int magnitude) {
            return magnitude >= LONG_MAGNITUDE ? longPauses : shortPauses;
        }
    }

    /**
     * The time between two consecutive pushes.
     *
     * @param isSlowdown whether it is much longer than the pause before it, and so begins a night or a slower part of the day
     */
    public record Pause(long start, long end, boolean isSlowdown) {
        public long seconds() {
            return end - start;
        }

        /** Returns the number of binary digits of the length. */
        public int magnitude() {
            return Long.SIZE - Long.numberOfLeadingZeros(seconds());
        }
    }

    private final long first;
    private final long last;
    private final boolean hasRepeated;

    /** For each pause its start, and then its length, which is negative for a slowdown. Objects would take more than twice the memory. */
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

    /** Returns a stored history. */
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

    /** Returns whether any group was pushed twice. Otherwise all pushes may be one run on many hosts. */
    public boolean hasRepeated() {
        return hasRepeated;
    }

    /** Returns the pauses, the oldest one first. */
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

    /** Returns the history after another push; this instance if that is in the same second. */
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

    /** Returns the position of the pause that makes room; -1 if there is room. A slowdown is kept for longer. */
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

    /** Returns the part of this history in the state hash. */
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
