package dev.quorumgate.cluster.raft.apply;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** Tracks the longest time that applying a log entry took, over a sliding window. Thread-safe. */
final class MaxApplyLatency {
    /** The window length, which exceeds typical scrape intervals so that scrapes miss no latency spike. */
    static final Duration WINDOW = Duration.ofMinutes(5);

    private final LongSupplier nanoTime;

    /** The latency samples that no later sample has exceeded, longest and oldest first. */
    private final Deque<Apply> longest = new ArrayDeque<>();

    private record Apply(long endedNanos, long nanos) {}

    MaxApplyLatency(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records the latency of an entry that has just been applied, given its start time. */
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
