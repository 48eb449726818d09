package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static dev.quorumgate.state.exports.ExportingJob.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.rules.GaugeSumRefresher;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.LogFormat;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how gauges and up-down counters combine the values of processes that overlap, follow each other, or are late.
 */
class CurrentPointsTest {
    private final ExportingJob etl = new ExportingJob();
    private final long start = etl.advanceClock(0);

    @Test
    void followsTheExampleOfProcessTotals() {
        long now = etl.advanceClock(600);
        List<String> results = new ArrayList<>();
        long[][] exports = {
            {0, 10, 100, 10, 1},
            {2, 20, 5, 20, 2},
            {0, 50, 30, 15, 4},
            {0, 30, 120, 12, 3},
            {now - start - 120 * SECOND, 540, 1, 7, 5}
        };
        for (long[] export : exports) {
            etl.export(
                    "id=" + export[0],
                    start + export[0],
                    start + export[1] * SECOND,
                    counter("rows", CUMULATIVE, (double) export[2]),
                    busy((double) export[3]),
                    gauge("heat", (double) export[4]));
            results.add("%.0f %.0f %.0f"
                    .formatted(etl.metricValue("rows_total"), etl.metricValue("busy"), etl.metricValue("heat")));
        }

        assertThat(results).containsExactly("100 10 1", "105 30 2", "135 35 4", "155 35 4", "156 7 5");
    }

    @Test
    void upDownCountersOfLiveWorkersAddUpButGaugesDoNot() {
        int[] values = {10, 20, 0};
        for (int worker = 0; worker < 3; worker++) {
            etl.export(
                    "id=w" + worker, start + 2L * worker, etl.advanceClock(1), busy(values[worker]), gauge("heat", 50));
        }

        assertThat(etl.metricValue("busy")).isEqualTo(30);
        assertThat(etl.metricValue("heat")).isEqualTo(50);
        assertThat(recountAfter(600)).isEqualTo(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=%d", "id=stable", "team=data", "host.name=h process.pid=1"})
    void consecutiveRunsKeepTheLastValue(String resource) {
        for (int run = 0; run < 3; run++) {
            long runStart = etl.advanceClock(1);
            long flush = etl.advanceClock(30);
            etl.export(resource.formatted(run), runStart, flush, busy(10));
            etl.export(resource.formatted(run), runStart, flush + 2_000_000, busy(10));
            assertThat(etl.metricValue("busy")).isEqualTo(10);
        }

        assertThat(recountAfter(1800)).isEqualTo(10);
    }

    @Test
    void shortRunDoesNotHideLiveWorkerWhichLeavesAfterMissingAnExport() {
        etl.export("id=worker", start, etl.advanceClock(60), busy(20));
        etl.export("id=worker", start, etl.advanceClock(60), busy(20));

        etl.exportNewRun(busy(5));
        assertThat(etl.metricValue("busy")).isEqualTo(25);
        etl.exportNewRun(busy(1));
        assertThat(recountAfter(60)).isEqualTo(21);
        assertThat(recountAfter(20)).isOne();
        assertThat(recountAfter(600)).isOne();
    }

    @Test
    void firstPeriodicExportOutlastsShortRunButNotNextLongRun() {
        etl.export("id=first", start, etl.advanceClock(60), busy(20));
        etl.exportNewRun(busy(5));
        assertThat(etl.metricValue("busy")).isEqualTo(25);

        etl.export("id=next", etl.advanceClock(1), etl.advanceClock(60), busy(7));
        assertThat(etl.metricValue("busy")).isEqualTo(7);
    }

    @Test
    void endedWorkerLeavesTheSumOfItsPeers() {
        etl.export("id=ended", start, etl.advanceClock(1), busy(0.1));
        for (int minute = 1; minute <= 6; minute++) {
            etl.export("id=live", start + 2, etl.advanceClock(59), busy(0.2));
            assertThat(etl.metricValue("busy")).isEqualTo(minute <= 5 ? 0.2 + 0.1 : 0.2);
        }
    }

    @Test
    void rareSeriesDoesNotKeepEndedProcessForLong() {
        etl.export("id=old", start, etl.advanceClock(60), busy(3));
        for (int minute = 0; minute < 20; minute++) {
            etl.export("id=old", start, etl.advanceClock(60), counter("rows", CUMULATIVE, 1));
        }
        etl.export("id=old", start, etl.advanceClock(60), busy(3));

        etl.exportNewRun(busy(1));

        assertThat(recountAfter(90)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recountLeavesFormerUpDownCounterAlone(boolean isPushed) {
        etl.export("id=worker", start, etl.advanceClock(60), busy(20));
        etl.export("id=worker", start, etl.advanceClock(60), busy(20));

        if (isPushed) {
            etl.node.replica.run(TestRules.put(GroupingKey.ofJob("etl"), "# TYPE busy gauge\nbusy 7\n"));
        } else {
            etl.exportNewRun(gauge("busy", 7));
        }

        assertThat(recountAfter(90)).isEqualTo(7);
    }

    @Test
    void clockCorrectionDoesNotMistakeOtherRowsForSums() {
        for (int run = 0; run < 600; run++) {
            etl.exportNewRun(counter("rows", CUMULATIVE, 1));
        }

        etl.node
                .latestView()
                .history()
                .senders()
                .byId()
                .forEachEntry((id, row) -> assertThat(ProcessTimestamps.mapClusterTimes(row, time -> time))
                        .isEqualTo(row));
    }

    @Test
    void hostsAddUpTheirUpDownCountersOnceEach() {
        List<String> hosts = List.of("a", "a", "b");
        for (int process = 0; process < hosts.size(); process++) {
            etl.export(
                    "id=p" + process + " host.name=" + hosts.get(process),
                    start + 2L * process,
                    etl.advanceClock(1),
                    upDownCounter("system.memory.usage", CUMULATIVE, 100));
        }

        assertThat(etl.metricValue("system_memory_usage")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "grace: 1h, 30",
        "'aggregate: true, gauges: {other: max}', 30",
        "'aggregate: true, gauges: last', 20",
        "levels: [busy], 20"
    })
    void ruleCanKeepTheLastValueOfUpDownCounter(String rule, double expected) {
        etl.setRule(rule);
        etl.export("id=a", start, etl.advanceClock(1), busy(10));
        etl.export("id=b", start + 2, etl.advanceClock(1), busy(20));

        assertThat(etl.metricValue("busy")).isEqualTo(expected);
    }

    @Test
    void upDownCounterAddsEqualPointsAndEndsWithoutValue() {
        Metric.Builder merged = busy(12);
        merged.getSumBuilder().addDataPoints(point(20, "")).addDataPoints(point(3, ""));
        assertThat(etl.export("id=a", start, etl.advanceClock(1), merged)).isEmpty();
        assertThat(etl.metricValue("busy")).isEqualTo(35);

        Metric.Builder ended = busy(0);
        ended.getSumBuilder().getDataPointsBuilder(0).setFlags(1);
        etl.export("id=a", start, etl.advanceClock(1), ended);
        assertThat(etl.node.latestView().byName().get("busy")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"grace: 1h", "aggregate: true, gauges: replace", "aggregate: true, gauges: last_run"})
    void earlierRunThatArrivesLastChangesNothing(String rule) {
        etl.setRule(rule);
        long earlier = etl.advanceClock(10);
        etl.exportNewRun(gauge("heat", 1));
        etl.advanceClock(14 * 60);
        etl.exportNewRun(gauge("heat", 2), busy(2));
        etl.advanceClock(120);

        etl.export("id=earlier", start, earlier, gauge("heat", 9), busy(9));

        assertThat(List.of(etl.metricValue("heat"), etl.metricValue("busy"))).containsOnly(2.0);
    }

    @Test
    void lateRunStillWritesItsOwnSeries() {
        long earlier = etl.advanceClock(10);
        etl.exportNewRun(gauge("heat", 2));
        Metric.Builder shard = gauge("heat", 9);
        shard.getGaugeBuilder().setDataPoints(0, point(9, "shard=1"));

        etl.export("id=earlier", start, earlier, shard);

        assertThat(etl.node.latestView().pushedSeriesCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"86400, 1", "0, 1900"})
    void wrongClockDoesNotFreezeValuesForLong(long firstAheadSeconds, long pauseSeconds) {
        long first = etl.advanceClock(1) + firstAheadSeconds * SECOND;
        etl.export("id=first", first - SECOND, first, gauge("heat", 1), busy(1));
        long second = etl.advanceClock(pauseSeconds + 2) - (firstAheadSeconds == 0 ? 86_400 * SECOND : 0);

        etl.export("id=second", second - SECOND, second, gauge("heat", 2), busy(2));

        assertThat(List.of(etl.metricValue("heat"), etl.metricValue("busy"))).containsOnly(2.0);
    }

    @ParameterizedTest
    @CsvSource({"max, 900", "min, -900"})
    void delayedPointSetsExtreme(String mode, double extreme) {
        etl.setRule("aggregate: true, gauges: " + mode);
        long earlier = etl.advanceClock(1);
        etl.export("id=p", 0, etl.advanceClock(1), gauge("heat", 7));

        etl.export("id=p", 0, earlier, gauge("heat", extreme));

        assertThat(etl.metricValue("heat")).isEqualTo(extreme);
    }

    @Test
    void metricsNamedLikeTheirFirstLabelHaveSeparateSums() {
        etl.setRule("aggregate: true, gauges: sum");
        Metric.Builder active = gauge("active", 0);
        active.getGaugeBuilder().setDataPoints(0, point(1, "active=true"));
        Metric.Builder enabled = gauge("enabled", 0);
        enabled.getGaugeBuilder().setDataPoints(0, point(10, "enabled=true"));

        etl.exportNewRun(active, enabled);

        assertThat(List.of(etl.metricValue("active"), etl.metricValue("enabled")))
                .containsExactly(1.0, 10.0);
    }

    @Test
    void sumOfOlderFormatDropsEndedProcessAfterUpgrade() {
        ExportingJob upgraded = new ExportingJob();
        upgraded.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        upgraded.setRule("aggregate: true, gauges: sum");
        upgraded.export("id=a", 0, upgraded.advanceClock(1), gauge("busy", 8));
        upgraded.export("id=b", 0, upgraded.advanceClock(200), gauge("busy", 3));
        upgraded.node.replica.useFormat(LogFormat.NEWEST);

        assertThat(recountAfter(upgraded, 101)).isEqualTo(3);
    }

    @Test
    void sumOfSeveralBucketsDropsEachEndedProcess() {
        etl.setRule("aggregate: true, gauges: sum_recent");
        exportFrom(0, 200);
        etl.advanceClock(200);
        exportFrom(150, 200);
        assertThat(etl.metricValue("busy")).isEqualTo(200);

        assertThat(recountAfter(101)).isEqualTo(50);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"grace: 1h", "aggregate: true, gauges: sum"})
    void exportCostsAboutTheSameWithManyProcesses(String rule) {
        ExportingJob job = new ExportingJob(64 << 20);
        job.setRule(rule);
        long few = measureRound(job, 100);
        long many = measureRound(job, 10_000);

        assertThat(job.metricValue("busy")).isEqualTo(10_000);
        assertThat(many).isLessThan(2 * few);
    }

    /** Returns the work units of 100 exports, once the given number of processes contribute. */
    private long measureRound(ExportingJob job, int processes) {
        long now = job.advanceClock(10);
        for (int i = 0; i < processes; i++) {
            job.export("id=" + i, start + 2L * i, now, busy(1));
        }
        job.node.replica.getAndResetWork();
        now = job.advanceClock(10);
        for (int i = 0; i < 100; i++) {
            job.export("id=" + i, start + 2L * i, now, busy(1));
        }
        return job.node.replica.getAndResetWork();
    }

    private void exportFrom(int firstProcess, int endProcess) {
        long now = etl.advanceClock(0);
        for (int i = firstProcess; i < endProcess; i++) {
            etl.export("id=" + i, start + 2L * i, now + SECOND, busy(1));
        }
    }

    private double recountAfter(long seconds) {
        return recountAfter(etl, seconds);
    }

    private static double recountAfter(ExportingJob job, long seconds) {
        Instant now = Instant.ofEpochSecond(0, job.advanceClock(seconds) - 1);
        new GaugeSumRefresher(job.node::latestView, job.node.replica::append, () -> true).run(now);
        return job.metricValue("busy");
    }

    private static Metric.Builder busy(double value) {
        return upDownCounter("busy", CUMULATIVE, value);
    }
}
