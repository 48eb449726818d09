package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the gates of {@code EntryFormat} for OTLP exports on which no recorded log entry depends, each in the last
 * format without it and the first format with it.
 */
class ExportFormatGatesTest {
    private static final GroupingKey KEY = GroupingKey.ofJob("etl");

    @ParameterizedTest(name = "format {0}")
    @CsvSource({"8, '', false", "9, b, true"})
    void runsOfOtherHostsDoNotEvictFailureFromFormat9(int format, String lastHost, boolean keepsFailure) {
        ExportingJob etl = jobInFormat(format);
        etl.setRule("failed_when: 'ok == 0'");

        etl.export("id=failed host.name=a", etl.advanceClock(1), etl.advanceClock(1), gauge("ok", 0));
        assertThat(processRuns(etl)).singleElement().matches(Run::isFailure);
        for (int i = 0; i < RunHistory.RUNS_MAX; i++) {
            etl.export("id=p" + i + " host.name=b", etl.advanceClock(1), etl.advanceClock(1), gauge("ok", 1));
        }

        assertThat(processRuns(etl).stream().anyMatch(Run::isFailure)).isEqualTo(keepsFailure);
        assertThat(processRuns(etl)).last().extracting(Run::host).isEqualTo(lastHost);
    }

    @ParameterizedTest(name = "format {0}")
    @CsvSource({"9, false", "10, true"})
    void convertedSummariesDoNotBlockEachOtherFromFormat10(int format, boolean isAccepted) {
        ExportingJob etl = jobInFormat(format);
        etl.exportNewRun(histogram("call", CUMULATIVE, histogramPoint(List.of(2.0), List.of(1, 3))));
        assertThat(pushSummary(etl, "first")).isInstanceOf(Outcome.Accepted.class);
        assertThat(pushSummary(etl, "second")).isInstanceOf(Outcome.Accepted.class);
        etl.node.replica.run(new Command.Delete(KEY));

        Outcome outcome = pushSummary(etl, "first");

        if (isAccepted) {
            assertThat(outcome).isInstanceOf(Outcome.Accepted.class);
        } else {
            assertThat(outcome).isInstanceOf(Outcome.Rejected.class).asString().contains("holds it as histogram");
        }
    }

    @ParameterizedTest(name = "format {0}, {1}")
    @CsvSource({"9, system.processed, false", "10, system.processed, true", "10, system.processes.created, false"})
    void hostMetricPrefixMustEndAtWordBoundaryFromFormat10(int format, String name, boolean warns) {
        List<Warning.Kind> warnings = jobInFormat(format).exportNewRun(counter(name, CUMULATIVE, 1));

        assertThat(warnings).isEqualTo(warns ? List.of(Warning.Kind.DEFAULT_LEVEL) : List.of());
    }

    /** The work decides whether the later commands of an entry are deferred, so it must be the same on replay. */
    @ParameterizedTest(name = "format {0}")
    @CsvSource({"10, false", "11, true"})
    void recountPaysForGaugeModeLookupFromFormat11(int format, boolean pays) {
        long withOnePattern = measureRecount(format, "{'in*': sum}");
        long withThreePatterns = measureRecount(format, "{'a*': last, 'b*': last, 'in*': sum}");

        assertThat(Long.signum(withThreePatterns - withOnePattern)).isEqualTo(pays ? 1 : 0);
    }

    /** Returns the work units of an entry that removes an inactive process from a gauge sum. */
    private static long measureRecount(int format, String gaugeModes) {
        ExportingJob etl = jobInFormat(format);
        etl.setRule("aggregate: true, gauges: " + gaugeModes);
        etl.export("id=a", 0, etl.advanceClock(1), gauge("inflight", 900));
        long now = etl.advanceClock(600);
        StateView view = etl.node.latestView();
        Command recount = new Command.ChangeSeries(
                KEY,
                Command.SeriesAction.RECOUNT,
                List.of(view.family(KEY, "inflight").orElseThrow().family()),
                OptionalLong.empty(),
                false);

        StateTransition transition = CommandExecutor.apply(
                view,
                new Batch(view.position().appliedIndex() + 1, now, List.of(recount), format, OptionalLong.empty()));

        etl.node.replica.run(recount);
        assertThat(etl.metricValue("inflight")).isZero();
        return transition.steps();
    }

    private static ExportingJob jobInFormat(int format) {
        ExportingJob job = new ExportingJob();
        job.node.replica.useFormat(format);
        return job;
    }

    private static List<Run> processRuns(ExportingJob job) {
        return Objects.requireNonNull(job.node.latestView().byKey().get(KEY))
                .runs()
                .processes()
                .runs();
    }

    private static Outcome pushSummary(ExportingJob job, String pushingJob) {
        return job.node.replica.run(
                TestRules.put(GroupingKey.ofJob(pushingJob), "# TYPE call summary\ncall_sum 6\ncall_count 3\n"));
    }
}
