package dev.quorumgate.common.concurrent;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** A token bucket for each key. Only keys that were used recently take memory. Thread-safe. */
public final class RateLimit {
    /** Beyond this number, the key that was not used for longest starts again with a full bucket. */
    private static final int KEYS_MAX = 1000;

    private final long nanosEach;
    private final long burstNanos;
    private final LongSupplier nanoTime;

    /** When the bucket of each key is full again. */
    private final Map<Object, Long> fullAt = new LinkedHashMap<>();

    /** A bucket gains one token in each interval, and holds up to {@code burst} of them. */
    public RateLimit(Duration interval, int burst, LongSupplier nanoTime) {
        this.nanosEach = interval.toNanos();
        this.burstNanos = burst > Long.MAX_VALUE / nanosEach ? Long.MAX_VALUE : burst * nanosEach;
        this.nanoTime = nanoTime;
    }

    /** Takes a token from the bucket of the callers without a key, if there is one. */
    public boolean tryAcquire() {
        return tryAcquire(this);
    }

    /** Takes a token from the bucket of this key, if there is one. */
    public synchronized boolean tryAcquire(Object key) {
        long now = nanoTime.getAsLong();
        long used = Math.max(0, Objects.requireNonNullElse(fullAt.remove(key), now) - now);
        boolean hasToken = used <= burstNanos - nanosEach;
        fullAt.put(key, now + used + (hasToken ? nanosEach : 0));
        if (fullAt.size() > KEYS_MAX) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
        return hasToken;
    }
}
