package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.rules.GaugeSumRefresher;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.Group;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an OTLP gauge or other last-value metric holds either its latest value or the sum over all live processes.
 */
class LastValueMetricsTest {
    private final ExportingJob etl = new ExportingJob();
    private final long start = etl.advanceClock(0);

    @Test
    void retriedExportNeitherRevertsGaugeNorClearsFailure() {
        etl.setRule("failed_when: 'success == 0'");
        etl.export("id=p", 0, start, gauge("success", 1));
        etl.export("id=p", 0, etl.advanceClock(60), gauge("success", 0));
        etl.export("id=p", 0, start, gauge("success", 1));

        assertThat(etl.metricValue("success")).isZero();
        assertThat(etl.evaluateJob().state()).isEqualTo(Job.State.FAILING);
    }

    @Test
    void retryFromEarlierRunDoesNotOverwriteLaterRun() {
        etl.setRule("failed_when: 'success == 0'");
        etl.export("id=a", 0, start, gauge("success", 1));
        etl.exportNewRun(gauge("success", 0));
        etl.export("id=a", 0, start, gauge("success", 1));

        assertThat(etl.metricValue("success")).isZero();
        assertThat(etl.evaluateJob().state()).isEqualTo(Job.State.FAILING);
    }

    @ParameterizedTest
    @CsvSource({"grace: 1h, 3802, 3", "levels: [seen_total], 11403, 2", "'levels: [seen_total, system_*]', 3802, 2"})
    void hostCountersOrCountersListedInRuleKeepLastValue(String rule, double cpu, double seen) {
        etl.setRule(rule);
        for (int i = 0; i < 3; i++) {
            etl.exportNewRun(counter("system.cpu.time", CUMULATIVE, 3800 + i), counter("seen", CUMULATIVE, i));
        }

        assertThat(etl.metricValue("system_cpu_time_total")).isEqualTo(cpu);
        assertThat(etl.metricValue("seen_total")).isEqualTo(seen);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sum", "sum_recent"})
    void gaugeSumUsesLatestValueOfEachActiveProcess(String mode) {
        etl.setRule("aggregate: true, gauges: " + mode);
        for (int i = 0; i < 6; i++) {
            etl.export(
                    "id=w" + i % 3,
                    start + i % 3,
                    etl.advanceClock(10),
                    upDownCounter("inflight", CUMULATIVE, i % 3 == 2 ? 0 : 128));
        }
        assertThat(etl.metricValue("inflight")).isEqualTo(256);

        etl.node.replica.restart();
        etl.export("id=w0", start, etl.advanceClock(200), upDownCounter("inflight", CUMULATIVE, 2));
        assertThat(etl.metricValue("inflight")).isEqualTo(130);
        etl.export("id=w2", start + 2, etl.advanceClock(200), upDownCounter("inflight", CUMULATIVE, 1));
        assertThat(etl.metricValue("inflight")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sum", "sum_recent"})
    void gaugeSumDropsDeadProcessWithoutFurtherExports(String mode) {
        etl.setRule("aggregate: true, gauges: " + mode);
        etl.export("id=dead", start, etl.advanceClock(1), upDownCounter("inflight", CUMULATIVE, 128));
        etl.export(
                "id=later",
                start + 2,
                etl.advanceClock(200),
                upDownCounter("inflight", CUMULATIVE, 2),
                upDownCounter("queued", DELTA, 5));
        long pushTime = group().pushTimeNanos();

        assertThat(recomputeSumAfter(99)).isEqualTo(130);
        assertThat(recomputeSumAfter(2)).isEqualTo(2);
        assertThat(recomputeSumAfter(200)).isZero();
        assertThat(etl.metricValue("queued")).isEqualTo(5);
        assertThat(group().pushTimeNanos()).isEqualTo(pushTime);

        etl.node.replica.run(TestRules.put(GroupingKey.ofJob("etl"), "inflight 5\n"));

        assertThat(recomputeSumAfter(20)).isEqualTo(5);
    }

    @ParameterizedTest(name = "{0}, then {1}")
    @CsvSource({"sum, sum, 905", "sum_recent, sum_recent, 5", "sum, sum_recent, 5", "sum_recent, sum, 905"})
    void onlySumRecentDropsASeriesThatMovedToAnotherProcess(String firstMode, String mode, double expected) {
        etl.setRule("aggregate: true, gauges: {inflight: " + firstMode + ", pool: sum}");
        etl.export("id=a", 0, etl.advanceClock(1), gauge("inflight", 900), gauge("pool", 8));
        etl.export("id=b", 0, etl.advanceClock(1), gauge("inflight", 5));

        etl.setRule("aggregate: true, gauges: {inflight: " + mode + ", pool: sum}");
        for (int minute = 1; minute <= 6; minute++) {
            etl.export("id=a", 0, etl.advanceClock(60), gauge("other", minute));
            etl.export("id=b", 0, etl.advanceClock(1), gauge("inflight", 5));
            assertThat(etl.metricValue("inflight")).as("minute %d", minute).isEqualTo(minute < 5 ? 905 : expected);
        }

        assertThat(recomputeSumAfter(1)).isEqualTo(expected);
        assertThat(etl.metricValue("pool")).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({"sum, 900", "sum_recent, 0"})
    void gaugeSumIsRecomputedWithCurrentGaugeMode(String mode, double expected) {
        etl.setRule("aggregate: true, gauges: sum");
        etl.export("id=a", 0, etl.advanceClock(1), gauge("inflight", 900));
        etl.setRule("aggregate: true, gauges: " + mode);
        etl.export("id=a", 0, etl.advanceClock(60), gauge("other", 1));

        assertThat(recomputeSumAfter(239)).isEqualTo(900);
        assertThat(recomputeSumAfter(2)).isEqualTo(expected);
    }

    @Test
    void sumRecentAddsPushedGaugesLikeSum() {
        etl.setRule("aggregate: true, gauges: sum_recent");
        etl.node.replica.run(TestRules.put(GroupingKey.ofJob("etl"), "# TYPE inflight gauge\ninflight 5\n"));
        etl.node.replica.run(TestRules.put(GroupingKey.ofJob("etl"), "# TYPE inflight gauge\ninflight 2\n"));

        assertThat(recomputeSumAfter(600)).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"last, 3", "last_run, 1"})
    void gaugesOfParallelWorkersSurviveLastModeButNotLastRunMode(String mode, int series) {
        etl.setRule("aggregate: true, gauges: " + mode);
        for (String worker : List.of("a", "b", "c")) {
            etl.node.export(tasksExport(worker, etl.advanceClock(1), List.of(worker)));
        }

        assertThat(taskSeriesCount()).isEqualTo(series);
    }

    private double recomputeSumAfter(long seconds) {
        Instant now = Instant.ofEpochSecond(0, etl.advanceClock(seconds) - 1);
        new GaugeSumRefresher(etl.node::latestView, etl.node.replica::append, () -> true).run(now);
        return etl.metricValue("inflight");
    }

    private Group group() {
        return Objects.requireNonNull(etl.node.latestView().byKey().get(GroupingKey.ofJob("etl")));
    }

    /** Relies on the first delta of an observable instrument being its full value. */
    @Test
    void hostCounterDeltasYieldCurrentValueAcrossRuns() {
        for (int run = 0; run < 3; run++) {
            long first = etl.advanceClock(1);
            long second = etl.advanceClock(60);
            etl.export("id=p" + run, first - 2, first, counter("system.cpu.time", DELTA, 3800 + 100 * run));
            etl.node.replica.restart();
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(etl.export("id=p" + run, first, second, counter("system.cpu.time", DELTA, 60)))
                        .isEmpty();
            }
        }

        assertThat(etl.metricValue("system_cpu_time_total")).isEqualTo(4060);
    }

    @Test
    void hostCounterKeepsAccumulatedDeltasAcrossUpgrade() {
        ExportingJob legacyJob = new ExportingJob();
        legacyJob.node.replica.useFormat(LogFormat.FITTING_KEYS);
        long first = legacyJob.advanceClock(1);
        legacyJob.export("id=p", first - 2, first, counter("system.cpu.time", DELTA, 3800));
        legacyJob.node.replica.useFormat(LogFormat.NEWEST);
        legacyJob.export("id=p", first, legacyJob.advanceClock(60), counter("system.cpu.time", DELTA, 60));

        assertThat(legacyJob.metricValue("system_cpu_time_total")).isEqualTo(3860);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void levelsRuleKeepsLastValueForEveryMetricType(boolean isDelta) {
        AggregationTemporality temporality = isDelta ? DELTA : CUMULATIVE;
        etl.setRule("levels: [seen_total, open, wait, size, pause]");
        for (int run = 0; run < 3; run++) {
            etl.exportNewRun(
                    counter("seen", temporality, 5),
                    upDownCounter("open", temporality, 5),
                    histogram("wait", temporality, histogramPoint(List.of(2.0), List.of(1, 3))),
                    exponentialHistogram("size", temporality, exponentialPoint(List.of(1, 3))),
                    ExportingJob.summary("pause"));
        }

        assertThat(List.of(etl.metricValue("seen_total"), etl.metricValue("open")))
                .containsOnly(5.0);
        assertThat(etl.node.total("etl", "wait").getHistogram().getSampleCount())
                .isEqualTo(2);
        assertThat(etl.node.total("etl", "wait").getHistogram().hasCreatedTimestamp())
                .isFalse();
        assertThat(etl.node.total("etl", "size").getHistogram().getSampleCount())
                .isEqualTo(2);
        assertThat(etl.node.total("etl", "pause").getSummary().getSampleCount()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "system.processed.files, 2",
        "system.process.created, 1",
        "system.processes.created, 1",
        "system.uptime, 1"
    })
    void hostMetricNamesMatchOnWholeWords(String name, int expected) {
        etl.exportNewRun(counter(name, CUMULATIVE, 1));
        etl.exportNewRun(counter(name, CUMULATIVE, 1));

        assertThat(etl.metricValue(name.replace('.', '_') + "_total")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"team=data", "id=w%d", "host.name=h process.pid=%d"})
    void gaugeSumIncludesProcessWhileItExportsAnyMetric(String resource) {
        etl.setRule("aggregate: true, gauges: sum");
        for (int i = 0; i < 2; i++) {
            etl.export(
                    resource.formatted(i),
                    start + 2L * i,
                    etl.advanceClock(1),
                    gauge("inflight", 8),
                    counter("rows", CUMULATIVE, 1));
        }
        for (int minute = 1; minute <= 16; minute++) {
            for (int i = 0; i < (minute <= 8 ? 2 : 1); i++) {
                etl.export(resource.formatted(i), start + 2L * i, etl.advanceClock(1), counter("rows", CUMULATIVE, 1));
            }
            etl.node.replica.restart();
            assertThat(recomputeSumAfter(60)).as("minute %d", minute).isEqualTo(minute < 12 ? 16 : 8);
        }
        assertThat(recomputeSumAfter(300)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sum", "sum_recent"})
    void interleavedCounterExportsDoNotDoubleCountSendersGauge(String mode) {
        etl.setRule("aggregate: true, gauges: " + mode);
        String resource = "service.instance.id=stable";
        etl.export(resource, start, etl.advanceClock(1), counter("sent", DELTA, 1));
        etl.export(resource, start, etl.advanceClock(1), gauge("inflight", 4));
        etl.export(resource, start, etl.advanceClock(1), counter("rows", CUMULATIVE, 1));
        etl.export(resource, start, etl.advanceClock(1), gauge("inflight", 10));

        assertThat(etl.metricValue("inflight")).isEqualTo(10);
    }

    @Test
    void gaugeSumDropsCumulativeSeriesNoLongerExported() {
        etl.setRule("aggregate: true, gauges: sum");
        etl.export("id=a", start, etl.advanceClock(60), upDownCounter("inflight", CUMULATIVE, 8));
        etl.export("id=a", start, etl.advanceClock(60), upDownCounter("inflight", CUMULATIVE, 7));
        etl.export("id=a", start, etl.advanceClock(200), counter("rows", CUMULATIVE, 1));

        assertThat(recomputeSumAfter(101)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"team=data, 0", "id=stable, 0", "host.name=h process.pid=1, 0", "id=%d, 86400"})
    void processRestartDropsGaugesOfPreviousRunDespiteClockSkew(String resource, long aheadSeconds) {
        etl.setRule("aggregate: true, gauges: last_run");
        for (int run = 0; run < 2; run++) {
            long ahead = (1 - run) * aheadSeconds * ExportingJob.SECOND;
            Metric.Builder tasks = Metric.newBuilder().setName("tasks");
            tasks.getGaugeBuilder().addDataPoints(point(7, "state=s" + run));
            etl.export(
                    resource.formatted(run),
                    etl.advanceClock(1) + ahead,
                    etl.advanceClock(1) + ahead,
                    tasks,
                    counter("rows", CUMULATIVE, 1));
        }

        assertThat(taskSeriesCount()).isOne();
    }

    @Test
    void gaugeSumCountsProcessOnceAcrossUpgrade() {
        ExportingJob legacyJob = new ExportingJob();
        legacyJob.node.replica.useFormat(LogFormat.CHECKS);
        legacyJob.setRule("aggregate: true, gauges: sum");
        legacyJob.export("id=a", start, legacyJob.advanceClock(1), upDownCounter("inflight", CUMULATIVE, 8));
        legacyJob.export("id=b", start + 2, legacyJob.advanceClock(1), upDownCounter("inflight", CUMULATIVE, 8));
        legacyJob.node.replica.useFormat(LogFormat.NEWEST);
        legacyJob.export("id=a", start, legacyJob.advanceClock(60), upDownCounter("inflight", CUMULATIVE, 3));

        assertThat(legacyJob.metricValue("inflight")).isEqualTo(11);
    }

    @Test
    void lastRunModeKeepsOnlySeriesOfLatestRun() {
        etl.setRule("aggregate: true, gauges: last_run");
        ExportMetricsServiceRequest earlier = tasksExport("a", start, List.of("dropped"));
        etl.node.export(earlier);
        for (String state : List.of("orders", "users", "items")) {
            assertThat(etl.node
                            .export(tasksExport("b", etl.advanceClock(7200), List.of(state)))
                            .warnings())
                    .isEmpty();
            etl.node.replica.restart();
        }
        etl.node.export(earlier); // a retry

        assertThat(taskSeriesCount()).isEqualTo(3);
    }

    @Test
    void lastRunModeWarnsIfSenderHasNoInstanceId() {
        etl.setRule("aggregate: true, gauges: last_run");

        assertThat(etl.export("team=data", 0, start, gauge("tasks", 1))).containsExactly(Warning.Kind.UNKNOWN_RUN);
    }

    @Test
    void applicationCounterThatResemblesHostMetricIsSummedUnlessListed() {
        for (int run = 0; run < 3; run++) {
            assertThat(etl.exportNewRun(counter("system.logins", CUMULATIVE, 4)))
                    .isEmpty();
        }
        assertThat(etl.metricValue("system_logins_total")).isEqualTo(12);

        etl.setRule("levels: ['system_*']");
        etl.exportNewRun(counter("system.logins", CUMULATIVE, 13));
        assertThat(etl.metricValue("system_logins_total")).isEqualTo(13);
    }

    @ParameterizedTest
    @CsvSource({"last, 2", "replace, 1"})
    void exportReplacesAllGaugeSeriesOnlyInReplaceMode(String mode, int series) {
        etl.setRule("aggregate: true, gauges: " + mode);
        ExportMetricsServiceRequest stuck = tasksExport("a", start, List.of("done", "stuck"));
        etl.node.export(stuck);
        etl.node.export(tasksExport("b", etl.advanceClock(1), List.of("done")));
        etl.node.export(stuck); // a retry
        etl.node.export(tasksExport("b", start, List.of("stuck"))); // a delayed export

        assertThat(taskSeriesCount()).isEqualTo(series);
    }

    @Test
    void chunksOfLargeExportDoNotReplaceEachOther() {
        etl.setRule("aggregate: true, gauges: replace");
        etl.node.export(tasksExport("a", start, List.of("stuck")));
        etl.node.export(tasksExport(
                "a",
                etl.advanceClock(1),
                IntStream.range(0, 2500).mapToObj(i -> "s" + i).toList()));

        assertThat(taskSeriesCount()).isEqualTo(2500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"replace", "last_run"})
    void pushInReplacingModesReplacesGaugesButAggregatesCounters(String mode) {
        etl.setRule("aggregate: true, gauges: " + mode);
        for (String state : List.of("stuck", "done")) {
            etl.node.replica.run(TestRules.put(
                    GroupingKey.ofJob("etl"),
                    "tasks{state=\"%s\"} 7\nruns_total{state=\"%s\"} 1\n".formatted(state, state)));
        }

        assertThat(taskSeriesCount()).isOne();
        assertThat(group().metrics("runs_total").metricCount()).isEqualTo(2);
    }

    private int taskSeriesCount() {
        return group().metrics("tasks").metricCount();
    }

    private static ExportMetricsServiceRequest tasksExport(String process, long time, List<String> states) {
        Metric.Builder tasks = Metric.newBuilder().setName("tasks");
        states.forEach(state ->
                tasks.getGaugeBuilder().addDataPoints(point(7, "state=" + state).setTimeUnixNano(time)));
        return ofProcess("0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e7" + process, tasks);
    }

    @Test
    void dataPointWithoutValueRemovesGauge() {
        etl.export("id=p", 0, start, gauge("depth", 7), gauge("other", 1));
        Metric.Builder noValue = gauge("depth", 0);
        noValue.getGaugeBuilder().getDataPointsBuilder(0).setFlags(1);
        etl.export("id=p", 0, etl.advanceClock(1), noValue);
        etl.export("id=p", 0, start, gauge("depth", 7));

        assertThat(etl.node.latestView().byName().get("depth")).isNull();
        assertThat(etl.metricValue("other")).isOne();
    }

    @Test
    void warnsIfTwoGaugesTranslateToSameName() {
        assertThat(etl.exportNewRun(gauge("a.b", 1), gauge("a_b", 2))).containsExactly(Warning.Kind.SAME_SERIES);
    }
}
