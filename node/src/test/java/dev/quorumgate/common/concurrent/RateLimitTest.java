package dev.quorumgate.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    @Test
    void refillsTheBucketOverTime() {
        AtomicLong nanos = new AtomicLong();
        RateLimit limiter = new RateLimit(Duration.ofNanos(10), 2, nanos::get);

        assertThat(new boolean[] {limiter.tryAcquire(), limiter.tryAcquire(), limiter.tryAcquire()})
                .containsExactly(true, true, false);
        nanos.set(9);
        assertThat(limiter.tryAcquire()).isFalse();
        nanos.set(10);
        assertThat(new boolean[] {limiter.tryAcquire(), limiter.tryAcquire()}).containsExactly(true, false);
        nanos.set(1000);
        assertThat(new boolean[] {limiter.tryAcquire(), limiter.tryAcquire(), limiter.tryAcquire()})
                .containsExactly(true, true, false);
    }
}
