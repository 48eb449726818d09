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
    private final Deque<Sample> maxima = new ArrayDeque<>();

    private record Sample(long endNanos, long latencyNanos) {}

    MaxApplyLatency(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records the latency of an entry that has just been applied, given its start time. */
    synchronized void recordApply(long startNanos) {
        long now = nanoTime.getAsLong();
        while (!maxima.isEmpty() && maxima.getLast().latencyNanos <= now - startNanos) {
            maxima.removeLast();
        }
        maxima.add(new Sample(now, now - startNanos));
        evictExpired(now);
    }

    synchronized Duration get() {
        evictExpired(nanoTime.getAsLong());
        return Duration.ofNanos(maxima.isEmpty() ? 0 : maxima.getFirst().latencyNanos);
    }

    private void evictExpired(long now) {
        while (!maxima.isEmpty() && now - maxima.getFirst().endNanos > WINDOW.toNanos()) {
            maxima.removeFirst();
        }
    }
}
