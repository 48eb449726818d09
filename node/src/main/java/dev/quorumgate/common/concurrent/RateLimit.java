package dev.quorumgate.common.concurrent;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** A rate limiter with one token bucket per key. Only recently used keys take memory. Thread-safe. */
public final class RateLimit {
    /**
     * The maximum number of tracked keys. The least recently used key is evicted, and starts again with a full bucket.
     */
    private static final int KEYS_MAX = 1000;

    private final long nanosPerToken;
    private final long burstNanos;
    private final LongSupplier nanoTime;

    /** The time at which each key's bucket will be full again. */
    private final Map<Object, Long> fullAt = new LinkedHashMap<>();

    /**
     * Creates a limiter whose buckets refill by one token per {@code interval}, and hold up to {@code burst} tokens.
     */
    public RateLimit(Duration interval, int burst, LongSupplier nanoTime) {
        this.nanosPerToken = interval.toNanos();
        this.burstNanos = burst > Long.MAX_VALUE / nanosPerToken ? Long.MAX_VALUE : burst * nanosPerToken;
        this.nanoTime = nanoTime;
    }

    /** Takes a token from the default bucket, and returns false if the bucket is empty. */
    public boolean tryAcquire() {
        return tryAcquire(this);
    }

    /** Takes a token from the key's bucket, and returns false if the bucket is empty. */
    public synchronized boolean tryAcquire(Object key) {
        long now = nanoTime.getAsLong();
        long usedNanos = Math.max(0, Objects.requireNonNullElse(fullAt.remove(key), now) - now);
        boolean hasToken = usedNanos <= burstNanos - nanosPerToken;
        fullAt.put(key, now + usedNanos + (hasToken ? nanosPerToken : 0));
        if (fullAt.size() > KEYS_MAX) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
        return hasToken;
    }
}
