package dev.quorumgate.http.auth;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A token bucket: a token is added after each interval, up to a maximum. Thread-safe. */
final class RateLimiter {
    private final long intervalNanos;
    private final long fullNanos;
    private final LongSupplier nanoTime;

    /** The tokens in the bucket, as the time in which they were added. */
    private long savedNanos;

    private long last;

    RateLimiter(Duration interval, int burst, LongSupplier nanoTime) {
        this.intervalNanos = interval.toNanos();
        this.fullNanos = burst > Long.MAX_VALUE / intervalNanos ? Long.MAX_VALUE : burst * intervalNanos;
        this.nanoTime = nanoTime;
        this.savedNanos = fullNanos;
        this.last = nanoTime.getAsLong();
    }

    /** Takes a token, if there is one. */
    synchronized boolean tryTake() {
        long now = nanoTime.getAsLong();
        long passed = Math.max(0, now - last);
        last = now;
        savedNanos = passed > fullNanos - savedNanos ? fullNanos : savedNanos + passed;
        if (savedNanos < intervalNanos) {
            return false;
        }
        savedNanos -= intervalNanos;
        return true;
    }
}
