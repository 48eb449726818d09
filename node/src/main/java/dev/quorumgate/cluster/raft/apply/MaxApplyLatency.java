package dev.quorumgate.cluster.raft.apply;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** The longest time that a recent log entry has held the apply thread. Thread-safe. */
final class MaxApplyLatency {
    /** Longer than the usual interval of scrapes, so that each entry is seen. */
    static final Duration WINDOW = Duration.ofMinutes(5);

    private final LongSupplier nanoTime;

    /** The entries that no later one has exceeded, the longest and oldest first. */
    private final Deque<Apply> longest = new ArrayDeque<>();

    private record Apply(long endedNanos, long nanos) {}

    MaxApplyLatency(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records an entry that was begun at this reading of the clock, and is applied now. */
    synchronized void ended(long begunNanos) {
        long now = nanoTime.getAsLong();
        while (!longest.isEmpty() && longest.getLast().nanos <= now - begunNanos) {
            longest.removeLast();
        }
        longest.add(new Apply(now, now - begunNanos));
        forgetOld(now);
    }

    synchronized Duration get() {
        forgetOld(nanoTime.getAsLong());
        return Duration.ofNanos(longest.isEmpty() ? 0 : longest.getFirst().nanos);
    }

    private void forgetOld(long now) {
        while (!longest.isEmpty() && now - longest.getFirst().endedNanos > WINDOW.toNanos()) {
            longest.removeFirst();
        }
    }
}
