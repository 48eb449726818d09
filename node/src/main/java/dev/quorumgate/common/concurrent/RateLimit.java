package dev.quorumgate.common.concurrent;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A token bucket for each key. Only keys that were used recently take memory. Thread-safe. */
public final class RateLimit<K> {
    /** Beyond this number, the key that was not used for longest starts again with a full bucket. */
    private static final int KEYS_MAX = 1000;

    private final long nanosEach;
    private final long burstNanos;
    private final LongSupplier nanoTime;

    /** When the bucket of each key is full again. */
    private final Map<K, Long> fullAt = new LinkedHashMap<>();

    public RateLimit(int perSecond, int burst, LongSupplier nanoTime) {
        this.nanosEach = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.burstNanos = burst * nanosEach;
        this.nanoTime = nanoTime;
    }

    /** Takes a token, if there is one. */
    public synchronized boolean tryAcquire(K key) {
        long now = nanoTime.getAsLong();
        long used = Math.max(0, Objects.requireNonNullElse(fullAt.remove(key), now) - now);
        boolean hasToken = used + nanosEach <= burstNanos;
        fullAt.put(key, now + used + (hasToken ? nanosEach : 0));
        if (fullAt.size() > KEYS_MAX) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
        return hasToken;
    }
}
