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
    private final long start = etl.after(0);

    private List<Warning.Kind> rows(String process, double value) {
        return etl.export(process, start, etl.after(60), counter("rows", CUMULATIVE, value));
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
    void aProcessCountsOnceWhileACollectorChangesItsResource(String plain, String changed) {
        for (int i = 0; i < 4; i++) {
            assertThat(rows(i % 2 == 0 ? plain : changed, 1000 + i)).isEmpty();
            etl.node.replica.restart();
        }

        assertThat(etl.value("rows_total")).isEqualTo(1003);
        assertThat(etl.job().runs()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"table=", "id=db table=", "id="})
    void theResourcesThatOneCollectorMakesAddUp(String attribute) {
        for (int value = 1; value <= 3; value++) {
            long time = etl.after(60);
            for (String each : value == 1 ? List.of("a", "b", "c") : List.of("c", "b", "a")) {
                assertThat(etl.export(attribute + each, start, time, counter("rows", CUMULATIVE, value)))
                        .isEmpty();
            }
        }

        assertThat(etl.value("rows_total")).isEqualTo(9);
    }

    @Test
    void aForkThatNamesItsParentCountsFromTheValueOfThat() {
        rows("id=parent process.pid=7", 100);
        for (int i = 0; i < 3; i++) {
            assertThat(rows("id=child" + i + " process.pid=1" + i + " process.parent_pid=7", 101))
                    .containsExactly(Warning.Kind.FORKED);
        }
        rows("id=child0 process.pid=10 process.parent_pid=7", 105);
        rows("id=parent process.pid=7", 100);

        assertThat(etl.value("rows_total")).isEqualTo(107);
    }

    /** Simulates a parent process that counted nothing before forking, and that exports first, last or never. */
    @ParameterizedTest
    @CsvSource({"0 900 1000 1100 1000, 0", "900 1000 1100 1000 0, 3", "1100 1000 1000 900, 3"})
    void forksWithoutAProofAddWhatTheyHaveSent(String values, int warnings) {
        List<Warning.Kind> all = new ArrayList<>();
        int pid = 10;
        for (String value : values.split(" ", -1)) {
            all.addAll(
                    rows("id=w" + pid + " process.pid=" + pid++ + " process.parent_pid=7", Double.parseDouble(value)));
        }

        assertThat(etl.value("rows_total")).isEqualTo(4000);
        assertThat(all).isEqualTo(Collections.nCopies(warnings, Warning.Kind.SHARED_START));
    }

    @Test
    void aForkWithLessThanItsParentHasNotInheritedThat() {
        rows("id=parent process.pid=7", 5000);

        assertThat(rows("id=child process.pid=8 process.parent_pid=7", 900)).containsExactly(Warning.Kind.SHARED_START);
        assertThat(etl.value("rows_total")).isEqualTo(5900);
    }

    @ParameterizedTest
    @CsvSource({"sdk=any, 0", "id=host1, 1000000", "id=0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e77, 9000000000"})
    void aStartThatMovesIsAWarningAndALevelMendsIt(String process, long gapNanos) {
        long time = etl.after(10);
        assertThat(etl.export(process, start, time, counter("rows", CUMULATIVE, 10)))
                .isEmpty();
        assertThat(etl.export(process, time + gapNanos, etl.after(10), counter("rows", CUMULATIVE, 20)))
                .containsExactly(Warning.Kind.MOVING_START);

        etl.rule("levels: [rows_total]");

        assertThat(etl.export(process, etl.after(0), etl.after(10), counter("rows", CUMULATIVE, 30)))
                .isEmpty();
        assertThat(etl.value("rows_total")).isEqualTo(30);
    }

    /** Simulates Spring Boot's defaults: no instance ID, and timestamps with millisecond resolution. */
    @Test
    void runsWithoutAnIdGetAWarningOnlyIfTheyMeet() {
        for (int i = 0; i < 3; i++) {
            long begin = millis(etl.after(5));
            assertThat(etl.export("sdk=micrometer", begin, millis(etl.after(5)), counter("rows", CUMULATIVE, 7)))
                    .isEmpty();
        }
        assertThat(etl.value("rows_total")).isEqualTo(21);

        long shared = millis(etl.after(5));
        List<Warning> last = List.of();
        for (int i = 1; i <= 2; i++) {
            last = etl.node
                    .export(TestExports.request(TestExports.resource(
                            "service.name=etl",
                            counter(
                                    "uptime",
                                    CUMULATIVE,
                                    TestExports.point(1, "")
                                            .setStartTimeUnixNano(shared - i * 1_000_000L)
                                            .setTimeUnixNano(shared + MINUTE)),
                            counter(
                                    "rows",
                                    CUMULATIVE,
                                    TestExports.point(7, "")
                                            .setStartTimeUnixNano(shared)
                                            .setTimeUnixNano(shared + MINUTE)))))
                    .warnings();
        }
        assertThat(last).containsExactly(new Warning(Warning.Kind.AMBIGUOUS, "rows_total"));
        assertThat(last.get(0).text()).contains("service.instance.id", "levels");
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
    void aPointThatStartsAtItsTimeCountsUnlessItWasScraped(String process, double expected) {
        etl.export(process, millis(start), millis(etl.after(15)), counter("rows", CUMULATIVE, 1010));
        long restart = millis(etl.after(15));
        etl.export(process, restart, restart, counter("rows", CUMULATIVE, 1010));
        etl.export(process, restart, millis(etl.after(15)), counter("rows", CUMULATIVE, 1030));

        assertThat(etl.value("rows_total")).isEqualTo(expected);
    }

    /** Returns a nearby timestamp, in nanoseconds, that has millisecond resolution and is not a whole second. */
    private static long millis(long nanos) {
        return nanos / ExportingJob.SECOND * ExportingJob.SECOND + 7_000_000;
    }

    @Test
    void aValueThatFallsLaterIsAWarningAndALateOneIsNot() {
        rows("id=p", 5);
        assertThat(etl.export("id=p", start, start + 2, counter("rows", CUMULATIVE, 2)))
                .isEmpty();
        assertThat(rows("id=p", 3)).containsExactly(Warning.Kind.FELL);

        assertThat(etl.job().failure()).isEmpty();
        assertThat(etl.job().warnings().get(0).warning().text()).contains("rows_total", "fork");
        etl.after(86_400);
        rows("id=p", 6);
        assertThat(etl.job().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"id=host1, 3", "sdk=micrometer, 3", "id=0b5c1f0e-7a52-4c1e-9d0a-2f6f3b1c9e77, 1"})
    void roundedDeltasAreRetriesOnlyWithAUniqueId(String process, int expected) {
        long minute = start / MINUTE * MINUTE;
        for (int i = 0; i < 3; i++) {
            assertThat(etl.export(
                            process, minute, minute + MINUTE, counter("runs", DELTA, 1), ExportingJob.summary("call")))
                    .hasSize(expected == 1 || i == 0 ? 0 : 1);
        }

        assertThat(etl.value("runs_total")).isEqualTo(expected);
        assertThat(etl.node.total("etl", "call").getSummary().getSampleCount()).isEqualTo(expected);
    }

    @Test
    void aProcessThatWasNeverSeenLosesNothingAndAForgottenOneFailsNoJob() {
        ExportingJob tight = new ExportingJob(64 << 10);
        long early = tight.after(0);
        tight.export("id=seen", early + 2, tight.after(1), counter("rows", CUMULATIVE, 7));
        IntStream.range(0, 400).forEach(i -> tight.run(counter("hits", CUMULATIVE, 1)));
        tight.node.replica.restart();

        tight.export("id=import", early, tight.after(1), counter("rows", CUMULATIVE, 50_000));
        tight.export("id=seen pod=a", early + 2, tight.after(1), counter("rows", CUMULATIVE, 8));

        assertThat(tight.value("rows_total")).isEqualTo(50_007);
        assertThat(tight.job().failure()).isEmpty();
        assertThat(tight.job().warnings())
                .extracting(each -> each.warning().kind())
                .containsExactly(Warning.Kind.FORGOTTEN);
    }

    @Test
    void aValueWithAnUnknownStartCountsOnlyItsGains() {
        assertThat(etl.export("id=p", start, start, counter("rows", CUMULATIVE, 1000)))
                .containsExactly(Warning.Kind.UNKNOWN_START);
        rows("id=p", 1010);

        assertThat(etl.value("rows_total")).isEqualTo(10);
    }

    @Test
    void aValueWithoutAStartBeginsAgainWhenItFalls() {
        IntStream.of(5, 7, 2)
                .forEach(value -> assertThat(etl.export("id=p", 0, etl.after(60), counter("rows", CUMULATIVE, value)))
                        .containsExactly(Warning.Kind.AMBIGUOUS));

        assertThat(etl.value("rows_total")).isEqualTo(9);
    }

    @Test
    void aSenderFromFormat7IsRecognized() {
        rows("id=p", 1000);
        StateView view = StateView.EMPTY;
        int before = etl.node.replica.log().size();
        rows("id=p", 1001);
        rows("id=p pod=a", 1002);
        for (Batch batch : etl.node.replica.log()) {
            view = CommandExecutor.apply(
                            view,
                            new Batch(
                                    batch.index(),
                                    batch.proposedAtNanos(),
                                    batch.commands(),
                                    before-- > 0 ? LogFormat.BOUNDED_WORK : LogFormat.NEWEST,
                                    OptionalLong.empty()))
                    .next();
        }

        MetricCursor total = view.family(GroupingKey.ofJob("etl"), "rows_total")
                .orElseThrow()
                .family()
                .cursor();
        assertThat(total.nextMetric()).isTrue();
        assertThat(CumulativeToDelta.decode(total.value()).getCounter().getValue())
                .isEqualTo(1002);
    }

    @Test
    void aNewResourceBesideAKnownOneIsNotTakenForIt() {
        rows("id=db table=a", 5);
        Metric.Builder seven = counter(
                "rows",
                CUMULATIVE,
                TestExports.point(7, "").setStartTimeUnixNano(start).setTimeUnixNano(etl.after(60)));
        String process = "service.name=etl service.instance.id=db table=";
        etl.node.export(TestExports.request(
                TestExports.resource(process + "b", seven), TestExports.resource(process + "a", seven)));

        assertThat(etl.value("rows_total")).isEqualTo(14);
    }

    @Test
    void aBatchThatIsSentAgainKeepsItsWarning() {
        Batch.Origin origin = new Batch.Origin("node", 1, 1);
        List<Outcome> warned = List.of(new Outcome.Exported(
                RefusedPoints.NONE, Outcome.Cause.LIMIT, 0, List.of(new Warning(Warning.Kind.FELL, "rows"))));

        assertThat(StateView.EMPTY.history().batches().with(origin, warned, 1).outcomesOf(origin))
                .contains(warned);
    }
}
