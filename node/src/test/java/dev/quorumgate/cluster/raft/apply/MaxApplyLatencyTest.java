package dev.quorumgate.cluster.raft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MaxApplyLatencyTest {
    private final AtomicLong clock = new AtomicLong();
    private final MaxApplyLatency maxLatency = new MaxApplyLatency(clock::get);

    @Test
    void reportsMaximumLatencyOfLastFiveMinutes() {
        recordLatency(Duration.ofMillis(20));
        recordLatency(Duration.ofMillis(90));
        clock.addAndGet(Duration.ofMinutes(4).toNanos());
        recordLatency(Duration.ofMillis(30));
        recordLatency(Duration.ofMillis(1));
        assertThat(maxLatency.get()).isEqualTo(Duration.ofMillis(90));

        clock.addAndGet(Duration.ofMinutes(2).toNanos());
        assertThat(maxLatency.get()).isEqualTo(Duration.ofMillis(30));

        clock.addAndGet(MaxApplyLatency.WINDOW.toNanos());
        assertThat(maxLatency.get()).isZero();
    }

    private void recordLatency(Duration latency) {
        maxLatency.recordApply(clock.getAndAdd(latency.toNanos()));
    }
}
