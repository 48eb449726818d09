package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.Hash64;
import java.util.ArrayList;
import java.util.List;

/**
 * When a job has pushed, to any of its groups. It keeps the latest few pauses of each order of magnitude. So a thousand pushes in one night do not
 * displace the nights before, and the size is limited. These are only facts: conclusions can change without a new format of the log.
 *
 * @param first time of the first push, in Unix seconds like all times here
 * @param last time of the latest push
 * @param hasRepeated whether any group was pushed twice; otherwise all pushes may be one run on many hosts
 * @param pauses the oldest one first
 */
public record PushHistory(long first, long last, boolean hasRepeated, List<Pause> pauses) {
    private static final int SHORT_PAUSES_MAX = 8;

    /** Enough for more than two weeks of a job that runs twice a day. */
    private static final int LONG_PAUSES_MAX = 32;

    /** From 4,096 seconds on. */
    private static final int LONG_MAGNITUDE = 13;

    /** The time between two consecutive pushes. */
    public record Pause(long start, long end) {
        public long seconds() {
            return end - start;
        }

        /** Returns the number of binary digits of the length. */
        public int magnitude() {
            return Long.SIZE - Long.numberOfLeadingZeros(seconds());
        }
    }

    public PushHistory {
        pauses = List.copyOf(pauses);
    }

    /** Returns the history of a single push. */
    public static PushHistory of(long time) {
        return new PushHistory(time, time, false, List.of());
    }

    /** Returns the history after another push; this instance if that is in the same second. */
    public PushHistory with(long time, boolean isRepeat) {
        if (time <= last) {
            return this;
        }
        Pause latest = new Pause(last, time);
        int room = latest.magnitude() >= LONG_MAGNITUDE ? LONG_PAUSES_MAX : SHORT_PAUSES_MAX;
        List<Pause> next = new ArrayList<>(pauses);
        for (int i = next.size() - 1; i >= 0; i--) {
            if (next.get(i).magnitude() == latest.magnitude() && --room == 0) {
                next.remove(i);
                break;
            }
        }
        next.add(latest);
        return new PushHistory(first, time, hasRepeated || isRepeat, next);
    }

    /** Returns the part of this history in the state hash. */
    long hash(String job) {
        long hash = Hash64.mix(Hash64.mix(Hash64.of(job), first), last);
        hash = Hash64.mix(hash, hasRepeated ? 1 : 0);
        for (Pause pause : pauses) {
            hash = Hash64.mix(Hash64.mix(hash, pause.start), pause.end);
        }
        return hash;
    }
}
