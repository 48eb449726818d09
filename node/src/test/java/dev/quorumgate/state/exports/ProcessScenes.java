package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;

import dev.quorumgate.state.apply.BoundaryOffsets;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.LogFormat;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Boundary scenarios for the time limits that distinguish one exporting process from another. {@code RecordFormats}
 * records their logs as compatibility fixtures; they are not regular tests.
 */
class ProcessScenes {
    private static final long SECOND = ExportingJob.SECOND;
    private static final long MINUTE = 60 * SECOND;
    private static final String UNIQUE_ID = "id=0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e77";

    private final ExportingJob etl = new ExportingJob();
    private final long start = TestReplica.START_NANOS + 1;

    @BoundaryOffsets
    void exportsDeltasWithGapNearLimit(int offset) {
        exportDeltasWithGap(UNIQUE_ID, 30 * MINUTE + offset);
        exportDeltasWithGap("process.pid=7 host.name=a", 150 * SECOND + offset);
    }

    private void exportDeltasWithGap(String process, long gap) {
        etl.export(process, start - MINUTE, start, counter("rows", DELTA, 1));
        etl.export(process, start + gap, start + gap + MINUTE, counter("rows", DELTA, 1));
    }

    @BoundaryOffsets
    void exportsGaugeAbout30MinutesOutOfOrder(int offset) {
        etl.export("id=p", 0, start, gauge("depth", 1));
        etl.export("id=p", 0, start - 30 * MINUTE - offset, gauge("depth", 2));
    }

    @BoundaryOffsets
    void sendsFirstExportOneDayAfterProcessStart(int offset) {
        exportRows("id=p", start, start + 24 * 60 * MINUTE + offset, 1);
    }

    @BoundaryOffsets
    void changesResourceAttributeOneSecondAfterExport(int offset) {
        exportRows("id=p pod=a", start, start + MINUTE, 1);
        exportRows("id=p pod=b", start, start + MINUTE + SECOND + offset, 2);
    }

    @BoundaryOffsets
    void restartsCounterAtTimestampOfPreviousExport(int offset) {
        for (String process : List.of(UNIQUE_ID, "id=p")) {
            exportRows(process, start, start + SECOND, 1);
            exportRows(process, start, start + MINUTE, 2);
            exportRows(process + " pod=a", start + MINUTE + offset, start + 2 * MINUTE, 3);
        }
    }

    @BoundaryOffsets
    void exportsOlderGaugeAfterGaugeWithFutureTimestamp(int offset) {
        long now = TestReplica.START_NANOS;
        etl.export("id=p", 0, now + 5 * MINUTE + offset, gauge("depth", 1));
        etl.export("id=p", 0, now - 60 * MINUTE, gauge("depth", 2));
    }

    @BoundaryOffsets
    void gaugeSumDropsInactiveProcessAfterFiveMinutes(int offset) {
        etl.setRule("aggregate: true, gauges: sum");
        etl.export("id=a", 0, start, gauge("depth", 1));
        etl.node.replica.advanceTime(Duration.ofMinutes(5).plusNanos(offset));
        etl.export("id=b", 0, start, gauge("depth", 2));
    }

    @BoundaryOffsets
    void processResumesExportsNearInactivityTimeout(int offset) {
        etl.setRule("failed_when: 'rows_total < 2'");
        exportCounterWithGap(MINUTE, 150 * SECOND + offset);
        exportCounterWithGap(4 * MINUTE, 5 * MINUTE + offset);
        exportCounterWithGap(60 * MINUTE, 11 * MINUTE + offset);
    }

    private void exportCounterWithGap(long lifetime, long gap) {
        exportRows("id=p" + lifetime, start - lifetime, start, 1);
        etl.node.replica.advanceTime(Duration.ofNanos(gap));
        exportRows("id=p" + lifetime, start - lifetime, start + gap, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=p", "id=p pod=a"})
    void senderKeepsExportingAfterUpgradeFromFormat7(String process) {
        etl.node.replica.useFormat(LogFormat.BOUNDED_WORK);
        exportRows("id=p", start, start + MINUTE, 1);
        etl.node.replica.useFormat(LogFormat.NEWEST);
        exportRows(process, start, start + 2 * MINUTE, 2);
        exportRows("id=p pod=a", start, start + 3 * MINUTE, 3);
        exportRows("id=p", start, start + 4 * MINUTE, 4);
    }

    @Test
    void ruleChangeTurnsLastValueMetricIntoTotal() {
        etl.setRule("levels: [rows_total]");
        exportRows("id=p", start, start + MINUTE, 5);
        exportRows("id=p", start, start + 2 * MINUTE, 4);
        etl.setRule("grace: 1h");
        exportRows("id=p", start, start + 3 * MINUTE, 7);
    }

    @Test
    void exportsManySeriesFromSingleProcess() {
        for (int value = 1; value <= 2; value++) {
            Metric.Builder rows = counter("rows", CUMULATIVE, value);
            Metric.Builder depth = upDownCounter("depth", CUMULATIVE, value);
            for (int i = 0; i < 40; i++) {
                rows.getSumBuilder().addDataPoints(point(value, "n=" + i));
                depth.getSumBuilder().addDataPoints(point(value, "n=" + i));
            }
            etl.export("id=p", start, etl.advanceClock(60), rows, depth);
        }
    }

    private void exportRows(String process, long from, long to, int value) {
        etl.export(process, from, to, counter("rows", CUMULATIVE, value));
    }
}
