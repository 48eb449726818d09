package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDown;

import dev.quorumgate.state.apply.AroundTheLimit;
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
    private static final String UNIQUE = "id=0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e77";

    private final ExportingJob etl = new ExportingJob();
    private final long start = TestReplica.START_NANOS + 1;

    @AroundTheLimit
    void deltasHaveAGap(int off) {
        deltas(UNIQUE, 30 * MINUTE + off);
        deltas("process.pid=7 host.name=a", 150 * SECOND + off);
    }

    private void deltas(String process, long gap) {
        etl.export(process, start - MINUTE, start, counter("rows", DELTA, 1));
        etl.export(process, start + gap, start + gap + MINUTE, counter("rows", DELTA, 1));
    }

    @AroundTheLimit
    void aLevelIsLate(int off) {
        etl.export("id=p", 0, start, gauge("depth", 1));
        etl.export("id=p", 0, start - 30 * MINUTE - off, gauge("depth", 2));
    }

    @AroundTheLimit
    void aFirstExportComesAfterADay(int off) {
        rows("id=p", start, start + 24 * 60 * MINUTE + off, 1);
    }

    @AroundTheLimit
    void aResourceChangesAfterASecond(int off) {
        rows("id=p pod=a", start, start + MINUTE, 1);
        rows("id=p pod=b", start, start + MINUTE + SECOND + off, 2);
    }

    @AroundTheLimit
    void aStreamStartsWithTheLastExport(int off) {
        for (String process : List.of(UNIQUE, "id=p")) {
            rows(process, start, start + SECOND, 1);
            rows(process, start, start + MINUTE, 2);
            rows(process + " pod=a", start + MINUTE + off, start + 2 * MINUTE, 3);
        }
    }

    @AroundTheLimit
    void aClockWasAhead(int off) {
        long now = TestReplica.START_NANOS;
        etl.export("id=p", 0, now + 5 * MINUTE + off, gauge("depth", 1));
        etl.export("id=p", 0, now - 60 * MINUTE, gauge("depth", 2));
    }

    @AroundTheLimit
    void aLevelLeavesItsSum(int off) {
        etl.rule("aggregate: true, gauges: sum");
        etl.export("id=a", 0, start, gauge("depth", 1));
        etl.node.replica.pass(Duration.ofMinutes(5).plusNanos(off));
        etl.export("id=b", 0, start, gauge("depth", 2));
    }

    @AroundTheLimit
    void aProcessFallsSilent(int off) {
        etl.rule("failed_when: 'rows_total < 2'");
        silence(MINUTE, 150 * SECOND + off);
        silence(4 * MINUTE, 5 * MINUTE + off);
        silence(60 * MINUTE, 11 * MINUTE + off);
    }

    private void silence(long life, long pause) {
        rows("id=p" + life, start - life, start, 1);
        etl.node.replica.pass(Duration.ofNanos(pause));
        rows("id=p" + life, start - life, start + pause, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=p", "id=p pod=a"})
    void aSenderOfFormat7GoesOn(String next) {
        etl.node.replica.useFormat(LogFormat.BOUNDED_WORK);
        rows("id=p", start, start + MINUTE, 1);
        etl.node.replica.useFormat(LogFormat.NEWEST);
        rows(next, start, start + 2 * MINUTE, 2);
        rows("id=p pod=a", start, start + 3 * MINUTE, 3);
        rows("id=p", start, start + 4 * MINUTE, 4);
    }

    @Test
    void aLevelBecomesACounter() {
        etl.rule("levels: [rows_total]");
        rows("id=p", start, start + MINUTE, 5);
        rows("id=p", start, start + 2 * MINUTE, 4);
        etl.rule("grace: 1h");
        rows("id=p", start, start + 3 * MINUTE, 7);
    }

    @Test
    void aProcessHasManySeries() {
        for (int value = 1; value <= 2; value++) {
            Metric.Builder rows = counter("rows", CUMULATIVE, value);
            Metric.Builder depth = upDown("depth", CUMULATIVE, value);
            for (int i = 0; i < 40; i++) {
                rows.getSumBuilder().addDataPoints(point(value, "n=" + i));
                depth.getSumBuilder().addDataPoints(point(value, "n=" + i));
            }
            etl.export("id=p", start, etl.after(60), rows, depth);
        }
    }

    private void rows(String process, long from, long to, int value) {
        etl.export(process, from, to, counter("rows", CUMULATIVE, value));
    }
}
