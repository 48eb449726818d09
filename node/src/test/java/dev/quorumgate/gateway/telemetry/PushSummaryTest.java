package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PushSummaryTest {
    private long nanos = -Duration.ofMinutes(4).toNanos(); // the monotonic clock may be negative
    private final PushSummary summary = new PushSummary("push_seconds", "Help.", 1000, () -> nanos);

    @Test
    void reportsExactCountAndSumAndApproximateQuantiles() {
        for (int millis = 1; millis <= 1000; millis++) {
            summary.observe("put", millis);
        }

        assertThat(collectPutSummary().getCount()).isEqualTo(1000);
        assertThat(collectPutSummary().getSum()).isEqualTo(500.5);
        assertThat(collectPutSummary().getQuantiles())
                .hasSize(3)
                .allSatisfy(each -> assertThat(each.getValue()).isCloseTo(each.getQuantile(), withinPercentage(1)));
    }

    @Test
    void quantilesExpireAfterTenMinutesButCountRemains() {
        summary.observe("put", 100);
        nanos += Duration.ofMinutes(9).toNanos();
        summary.observe("put", 200);
        assertThat(collectPutSummary().getQuantiles().get(0).getValue()).isEqualTo(0.1);

        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(collectPutSummary().getQuantiles().get(0).getValue()).isEqualTo(0.2);

        nanos += Duration.ofDays(30).toNanos();
        assertThat(collectPutSummary().getQuantiles().get(0).getValue()).isNaN();
        assertThat(collectPutSummary().getCount()).isEqualTo(2);
    }

    @Test
    void acceptsExtremeValues() {
        summary.observe("put", Long.MAX_VALUE);
        summary.observe("put", Long.MIN_VALUE);

        assertThat(collectPutSummary().getCount()).isEqualTo(2);
    }

    private SummaryDataPointSnapshot collectPutSummary() {
        return summary.collect().getDataPoints().get(0);
    }
}
