package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an OTLP data point is counted once regardless of how its sender identifies itself, and that the response
 * and the job carry a warning when the sender is ambiguous.
 */
class ProcessIdentityTest {
    private static final long MINUTE = 60 * ExportingJob.SECOND;

    private final ExportingJob etl = new ExportingJob();
    private final long start = etl.advanceClock(0);

    private List<Warning.Kind> exportRows(String process, double value) {
        return etl.export(process, start, etl.advanceClock(60), counter("rows", CUMULATIVE, value));
    }

    @ParameterizedTest
    @CsvSource({
        "id=p, id=p pod=a",
        "id=p pod=a, id=p pod=b",
        "sdk=python, sdk=python pod=a",
        "sdk=python, id=p sdk=python",
        "process.pid=7, process.pid=7 host.name=a",
        "process.pid=7, id=p process.pid=7"
    })
    void countsProcessOnceWhenCollectorChangesResourceAttributes(String original, String changed) {
        for (int i = 0; i < 4; i++) {
            assertThat(exportRows(i % 2 == 0 ? original : changed, 1000 + i)).isEmpty();
            etl.node.replica.restart();
        }

        assertThat(etl.metricValue("rows_total")).isEqualTo(1003);
        assertThat(etl.evaluateJob().runs()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"table=", "id=db table=", "id="})
    void aggregatesDistinctResourcesFromSameCollector(String attribute) {
        for (int value = 1; value <= 3; value++) {
            long time = etl.advanceClock(60);
            for (String suffix : value == 1 ? List.of("a", "b", "c") : List.of("c", "b", "a")) {
                assertThat(etl.export(attribute + suffix, start, time, counter("rows", CUMULATIVE, value)))
                        .isEmpty();
            }
        }

        assertThat(etl.metricValue("rows_total")).isEqualTo(9);
    }

    @Test
    void forkWithParentPidUsesParentValueAsBaseline() {
        exportRows("id=parent process.pid=7", 100);
        for (int i = 0; i < 3; i++) {
            assertThat(exportRows("id=child" + i + " process.pid=1" + i + " process.parent_pid=7", 101))
                    .containsExactly(Warning.Kind.FORKED);
        }
        exportRows("id=child0 process.pid=10 process.parent_pid=7", 105);
        exportRows("id=parent process.pid=7", 100);

        assertThat(etl.metricValue("rows_total")).isEqualTo(107);
    }

    /** Simulates a parent process that counted nothing before forking, and that exports first, last or never. */
    @ParameterizedTest
    @CsvSource({"0 900 1000 1100 1000, 0", "900 1000 1100 1000 0, 3", "1100 1000 1000 900, 3"})
    void forksWithoutKnownParentAreCountedInFull(String values, int warnings) {
        List<Warning.Kind> actualWarnings = new ArrayList<>();
        int pid = 10;
        for (String value : values.split(" ", -1)) {
            actualWarnings.addAll(exportRows(
                    "id=w" + pid + " process.pid=" + pid++ + " process.parent_pid=7", Double.parseDouble(value)));
        }

        assertThat(etl.metricValue("rows_total")).isEqualTo(4000);
        assertThat(actualWarnings).isEqualTo(Collections.nCopies(warnings, Warning.Kind.SHARED_START));
    }

    @Test
    void forkWithLowerValueThanParentIsCountedInFull() {
        exportRows("id=parent process.pid=7", 5000);

        assertThat(exportRows("id=child process.pid=8 process.parent_pid=7", 900))
                .containsExactly(Warning.Kind.SHARED_START);
        assertThat(etl.metricValue("rows_total")).isEqualTo(5900);
    }

    @ParameterizedTest
    @CsvSource({"sdk=any, 0", "id=host1, 1000000", "id=0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e77, 9000000000"})
    void warnsAboutChangingStartTimeUnlessRuleKeepsLastValue(String process, long gapNanos) {
        long time = etl.advanceClock(10);
        assertThat(etl.export(process, start, time, counter("rows", CUMULATIVE, 10)))
                .isEmpty();
        assertThat(etl.export(process, time + gapNanos, etl.advanceClock(10), counter("rows", CUMULATIVE, 20)))
                .containsExactly(Warning.Kind.MOVING_START);

        etl.setRule("levels: [rows_total]");

        assertThat(etl.export(process, etl.advanceClock(0), etl.advanceClock(10), counter("rows", CUMULATIVE, 30)))
                .isEmpty();
        assertThat(etl.metricValue("rows_total")).isEqualTo(30);
    }

    /** Simulates Spring Boot's defaults: no instance ID, and timestamps with millisecond resolution. */
    @Test
    void warnsAboutRunsWithoutInstanceIdOnlyIfStartTimesCollide() {
        for (int i = 0; i < 3; i++) {
            long runStart = withMilliResolution(etl.advanceClock(5));
            assertThat(etl.export(
                            "sdk=micrometer",
                            runStart,
                            withMilliResolution(etl.advanceClock(5)),
                            counter("rows", CUMULATIVE, 7)))
                    .isEmpty();
        }
        assertThat(etl.metricValue("rows_total")).isEqualTo(21);

        long sharedStart = withMilliResolution(etl.advanceClock(5));
        List<Warning> lastWarnings = List.of();
        for (int i = 1; i <= 2; i++) {
            lastWarnings = etl.node
                    .export(TestExports.request(TestExports.resource(
                            "service.name=etl",
                            counter(
                                    "uptime",
                                    CUMULATIVE,
                                    TestExports.point(1, "")
                                            .setStartTimeUnixNano(sharedStart - i * 1_000_000L)
                                            .setTimeUnixNano(sharedStart + MINUTE)),
                            counter(
                                    "rows",
                                    CUMULATIVE,
                                    TestExports.point(7, "")
                                            .setStartTimeUnixNano(sharedStart)
                                            .setTimeUnixNano(sharedStart + MINUTE)))))
                    .warnings();
        }
        assertThat(lastWarnings).containsExactly(new Warning(Warning.Kind.AMBIGUOUS, "rows_total"));
        assertThat(lastWarnings.get(0).formatMessage()).contains("service.instance.id", "levels");
    }

    /**
     * Simulates a sender that restarts at the value 1,010, and signals the restart with a start time equal to the data
     * point's timestamp.
     */
    @ParameterizedTest
    @CsvSource({
        "id=db:9187 http.scheme=http, 1030",
        "id=db:9187 telemetry.sdk.name=opentelemetry url.scheme=http, 1030",
        "id=p telemetry.sdk.name=opentelemetry, 2040",
        "team=data, 2040"
    })
    void countsZeroDurationDataPointUnlessFromScrapedTarget(String process, double expected) {
        etl.export(
                process,
                withMilliResolution(start),
                withMilliResolution(etl.advanceClock(15)),
                counter("rows", CUMULATIVE, 1010));
        long restart = withMilliResolution(etl.advanceClock(15));
        etl.export(process, restart, restart, counter("rows", CUMULATIVE, 1010));
        etl.export(process, restart, withMilliResolution(etl.advanceClock(15)), counter("rows", CUMULATIVE, 1030));

        assertThat(etl.metricValue("rows_total")).isEqualTo(expected);
    }

    /** Returns a nearby timestamp, in nanoseconds, that has millisecond resolution and is not a whole second. */
    private static long withMilliResolution(long nanos) {
        return nanos / ExportingJob.SECOND * ExportingJob.SECOND + 7_000_000;
    }

    @Test
    void warnsAboutDecreasingCounterButNotDelayedDataPoint() {
        exportRows("id=p", 5);
        assertThat(etl.export("id=p", start, start + 2, counter("rows", CUMULATIVE, 2)))
                .isEmpty();
        assertThat(exportRows("id=p", 3)).containsExactly(Warning.Kind.FELL);

        assertThat(etl.evaluateJob().failure()).isEmpty();
        assertThat(etl.evaluateJob().warnings().get(0).warning().formatMessage())
                .contains("rows_total", "fork");
        etl.advanceClock(86_400);
        exportRows("id=p", 4);
        assertThat(etl.evaluateJob().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"id=host1, 3", "sdk=micrometer, 3", "id=0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e77, 1"})
    void deduplicatesDeltasWithRoundedTimestampsOnlyForUniqueId(String process, int expected) {
        long minute = start / MINUTE * MINUTE;
        for (int i = 0; i < 3; i++) {
            assertThat(etl.export(
                            process, minute, minute + MINUTE, counter("runs", DELTA, 1), ExportingJob.summary("call")))
                    .hasSize(expected == 1 || i == 0 ? 0 : 1);
        }

        assertThat(etl.metricValue("runs_total")).isEqualTo(expected);
        assertThat(etl.node.total("etl", "call").getSummary().getSampleCount()).isEqualTo(expected);
    }

    @Test
    void countsNewSenderInFullAndOnlyWarnsAboutEvictedSender() {
        ExportingJob lowMemoryJob = new ExportingJob(64 << 10);
        long early = lowMemoryJob.advanceClock(0);
        lowMemoryJob.export("id=seen", early + 2, lowMemoryJob.advanceClock(1), counter("rows", CUMULATIVE, 7));
        IntStream.range(0, 400).forEach(i -> lowMemoryJob.exportNewRun(counter("hits", CUMULATIVE, 1)));
        lowMemoryJob.node.replica.restart();

        lowMemoryJob.export("id=import", early, lowMemoryJob.advanceClock(1), counter("rows", CUMULATIVE, 50_000));
        lowMemoryJob.export("id=seen pod=a", early + 2, lowMemoryJob.advanceClock(1), counter("rows", CUMULATIVE, 8));

        assertThat(lowMemoryJob.metricValue("rows_total")).isEqualTo(50_007);
        assertThat(lowMemoryJob.evaluateJob().failure()).isEmpty();
        assertThat(lowMemoryJob.evaluateJob().warnings())
                .extracting(each -> each.warning().kind())
                .containsExactly(Warning.Kind.FORGOTTEN);
    }

    @Test
    void counterWithUnknownStartTimeAddsOnlyLaterIncrements() {
        assertThat(etl.export("id=p", start, start, counter("rows", CUMULATIVE, 1000)))
                .containsExactly(Warning.Kind.UNKNOWN_START);
        exportRows("id=p", 1010);

        assertThat(etl.metricValue("rows_total")).isEqualTo(10);
    }

    @Test
    void treatsDecreaseAsResetIfStartTimeIsMissing() {
        IntStream.of(5, 7, 2)
                .forEach(value -> assertThat(
                                etl.export("id=p", 0, etl.advanceClock(60), counter("rows", CUMULATIVE, value)))
                        .containsExactly(Warning.Kind.AMBIGUOUS));

        assertThat(etl.metricValue("rows_total")).isEqualTo(9);
    }

    @Test
    void recognizesSenderStoredInLogFormat7() {
        exportRows("id=p", 1000);
        StateView view = StateView.EMPTY;
        int format7Entries = etl.node.replica.log().size();
        exportRows("id=p", 1001);
        exportRows("id=p pod=a", 1002);
        for (Batch batch : etl.node.replica.log()) {
            view = CommandExecutor.apply(
                            view,
                            new Batch(
                                    batch.index(),
                                    batch.proposedAtNanos(),
                                    batch.commands(),
                                    format7Entries-- > 0 ? LogFormat.BOUNDED_WORK : LogFormat.NEWEST,
                                    OptionalLong.empty()))
                    .next();
        }

        MetricCursor total = view.family(GroupingKey.ofJob("etl"), "rows_total")
                .orElseThrow()
                .family()
                .cursor();
        assertThat(total.nextMetric()).isTrue();
        assertThat(CumulativeToDelta.decodeValue(total.value()).getCounter().getValue())
                .isEqualTo(1002);
    }

    @Test
    void distinguishesNewFromKnownResourceInSameRequest() {
        exportRows("id=db table=a", 5);
        Metric.Builder metric = counter(
                "rows",
                CUMULATIVE,
                TestExports.point(7, "").setStartTimeUnixNano(start).setTimeUnixNano(etl.advanceClock(60)));
        String process = "service.name=etl service.instance.id=db table=";
        etl.node.export(TestExports.request(
                TestExports.resource(process + "b", metric), TestExports.resource(process + "a", metric)));

        assertThat(etl.metricValue("rows_total")).isEqualTo(14);
    }

    @Test
    void retriedBatchReturnsOriginalWarning() {
        Batch.Origin origin = new Batch.Origin("node", 1, 1);
        List<Outcome> outcomes = List.of(new Outcome.Exported(
                RefusedPoints.NONE, Outcome.Cause.LIMIT, 0, List.of(new Warning(Warning.Kind.FELL, "rows"))));

        assertThat(StateView.EMPTY
                        .history()
                        .batches()
                        .with(origin, outcomes, 1)
                        .outcomesOf(origin, /* rejectsOld= */ true))
                .contains(outcomes);
    }
}
