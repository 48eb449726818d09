package dev.quorumgate.cluster.raft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MaxApplyLatencyTest {
    private final AtomicLong clock = new AtomicLong();
    private final MaxApplyLatency longest = new MaxApplyLatency(clock::get);

    @Test
    void showsTheLongestEntryOfTheLastFiveMinutes() {
        apply(Duration.ofMillis(20));
        apply(Duration.ofMillis(90));
        clock.addAndGet(Duration.ofMinutes(4).toNanos());
        apply(Duration.ofMillis(30));
        apply(Duration.ofMillis(1));
        assertThat(longest.get()).isEqualTo(Duration.ofMillis(90));

        clock.addAndGet(Duration.ofMinutes(2).toNanos());
        assertThat(longest.get()).isEqualTo(Duration.ofMillis(30));

        clock.addAndGet(MaxApplyLatency.WINDOW.toNanos());
        assertThat(longest.get()).isZero();
    }

    private void apply(Duration time) {
        longest.ended(clock.getAndAdd(time.toNanos()));
    }
}
