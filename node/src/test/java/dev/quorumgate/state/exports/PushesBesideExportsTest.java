package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.importing.BackupImportCommands;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.rocks.GroupStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a push replaces only what clients pushed, in a group that also receives OTLP exports. */
class PushesBesideExportsTest {
    private static final GroupingKey KEY = GroupingKey.ofJob("etl");

    private final ExportingJob etl = new ExportingJob();
    private final TestReplica replica = etl.node.replica;

    @ParameterizedTest(name = "{0} more names")
    @ValueSource(ints = {0, 100})
    void putRemovesOnlyPushedMetrics(int names) {
        for (int run = 0; run < 3; run++) {
            export(100);
            assertThat(put(pushedCounter("run" + run, 1)
                            + IntStream.range(0, names)
                                    .mapToObj(i -> "# TYPE x" + i + " gauge\nx" + i + " 1\n")
                                    .collect(Collectors.joining())
                            + "# EOF\n"))
                    .isEqualTo(Outcome.ACCEPTED);
            replica.restart();
        }
        assertThat(group().familyNames()).contains("run2_total").hasSize(names + 5);

        put("");

        assertThat(group().familyNames()).containsExactly("fill", "inflight", "queued", "rows_total");
        assertThat(etl.metricValue("rows_total")).isEqualTo(300);
        assertThat(etl.metricValue("queued")).isEqualTo(300);
    }

    @Test
    void storeKeepsOrigins(@TempDir Path directory) throws Exception {
        export(100);
        put("last 1\n");

        try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
            store.load();
            store.checkpoint(replica.view(), 1, directory.resolve("snapshot"));
        }

        try (GroupStore store = GroupStore.open(directory.resolve("snapshot"), "c")) {
            assertThat(store.load().view().byKey().get(KEY)).isEqualTo(group());
        }
    }

    @Test
    void rejectsPushThatWouldOverwriteTotal() {
        export(100);
        Command emptyPost = TestPushes.post(KEY, TestPushes.family("rows_total", MetricType.COUNTER));

        for (Command push :
                List.of(TestRules.put(KEY, "rows_total 1\n"), TestRules.put(KEY, "queued 1\n"), emptyPost)) {
            assertThat(replica.run(push))
                    .isInstanceOf(Outcome.Rejected.class)
                    .asString()
                    .contains("total of OTLP exports");
        }
        assertThat(etl.metricValue("rows_total")).isEqualTo(100);

        deleteMetric("rows_total");
        assertThat(put("rows_total 1\n")).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void pushTakesOverExportedGauge() {
        export(100);

        assertThat(put("# TYPE fill gauge\nfill 1\n")).isEqualTo(Outcome.ACCEPTED);
        assertThat(etl.metricValue("fill")).isOne();
        put("");

        assertThat(group().familyNames()).doesNotContain("fill");
    }

    @Test
    void exportContinuesPushedCounter() {
        put("# TYPE rows_total counter\nrows_total 50\n");
        export(100);
        put("");

        assertThat(etl.metricValue("rows_total")).isEqualTo(150);
    }

    @Test
    void totalStaysProtectedAfterAggregatedPush() {
        etl.setRule("aggregate: true");
        export(100);
        assertThat(put("# TYPE rows_total counter\nrows_total 1\n")).isEqualTo(Outcome.ACCEPTED);
        etl.setRule("aggregate: false");
        put("");

        assertThat(etl.metricValue("rows_total")).isEqualTo(101);
    }

    @Test
    void exportDoesNotHideFailureConditionOfPushedMetric() {
        etl.setRule("failed_when: 'errors > 0'");
        put("# TYPE errors gauge\nerrors 1\n");
        export(100);
        Job failed = etl.evaluateJob();
        put("# TYPE errors gauge\nerrors 0\n");

        assertThat(failed.state()).isEqualTo(Job.State.FAILING);
        assertThat(etl.evaluateJob().state()).isNotEqualTo(Job.State.FAILING);
    }

    @Test
    void putErasesTotalsInFormat12() {
        replica.useFormat(LogFormat.CORRECTED_COUNTS);
        export(100);
        put("last 1\n");

        assertThat(group().familyNames()).containsExactly("last");
    }

    @Test
    void protectsTotalsFromBeforeUpgrade() {
        replica.useFormat(LogFormat.CORRECTED_COUNTS);
        put(pushedCounter("sent", 1) + "# TYPE stale gauge\nstale 1\n# EOF\n");
        etl.exportNewRun(counter("rare", DELTA, 7), upDownCounter("backlog", DELTA, 3));
        for (int run = 0; run <= RunHistory.RUNS_MAX; run++) {
            export(1);
        }
        replica.useFormat(LogFormat.NEWEST);

        assertThat(put(pushedCounter("sent", 2) + "# EOF\n")).isEqualTo(Outcome.ACCEPTED);
        replica.restart();
        assertThat(put("rows_total 1\n")).isInstanceOf(Outcome.Rejected.class);
        put("");

        assertThat(group().familyNames())
                .containsExactly("backlog", "fill", "inflight", "queued", "rare_total", "rows_total");
    }

    @ParameterizedTest(name = "deleted in format {0}")
    @ValueSource(ints = {LogFormat.CORRECTED_COUNTS, LogFormat.NEWEST})
    void undoAfterPutRestoresOnlyExports(int format) {
        replica.useFormat(format);
        put("old 1\n");
        export(100);
        replica.run(new Command.Delete(KEY));
        replica.useFormat(LogFormat.NEWEST);
        put("last 1\n");

        assertThat(undo()).isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));
        assertThat(group().familyNames()).contains("last").doesNotContain("old");
        put("");

        assertThat(group().familyNames()).containsExactly("fill", "inflight", "queued", "rows_total");
    }

    @Test
    void undoAddsTotalsButNotPushedCounters() {
        export(100);
        put("# TYPE sent_total counter\nsent_total 5\nold 1\n");
        replica.run(new Command.Delete(KEY));
        export(8);
        put("# TYPE sent_total counter\nsent_total 7\n");

        undo();

        assertThat(etl.metricValue("rows_total")).isEqualTo(108);
        assertThat(etl.metricValue("sent_total")).isEqualTo(7);
        assertThat(group().familyNames()).doesNotContain("old");
    }

    @Test
    void totalStaysInTrashWhileItsNameIsPushed() {
        export(100);
        replica.run(new Command.Delete(KEY));
        put("# TYPE rows_total counter\nrows_total 1\n");

        assertThat(undo()).asString().contains("delete the pushed metric first");
        put("");
        undo();

        assertThat(etl.metricValue("rows_total")).isEqualTo(100);
    }

    @Test
    void restoredSeriesKeepTheirOrigin() {
        export(100);
        put(pushedCounter("sent", 1) + "# EOF\n");
        for (String name : List.of("rows_total", "sent_total")) {
            replica.run(new Command.RestoreSeries(KEY, deleteMetric(name), true, StoreLimits.UNLIMITED));
            assertThat(group().familyNames()).contains(name);
        }
        put("");

        assertThat(group().familyNames()).containsExactly("fill", "inflight", "queued", "rows_total");
    }

    @ParameterizedTest(name = "saved in format {0}")
    @ValueSource(ints = {LogFormat.CORRECTED_COUNTS, LogFormat.NEWEST})
    void importOfBackupKeepsOrigins(int format) throws Exception {
        replica.useFormat(format);
        put("old 1\n");
        export(100);
        StateView backup = replica.view();
        Group saved = group();
        replica.useFormat(LogFormat.NEWEST);
        replica.run(new Command.Delete(KEY));
        etl.exportNewRun(counter("other", DELTA, 1));

        BackupImportCommands.of(saved, backup.position().timeNanos()).forEach(replica::run);
        assertThat(group().familyNames()).contains("old");
        put("");

        assertThat(group().familyNames()).containsExactly("fill", "inflight", "other_total", "queued", "rows_total");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterPushWinsImportBesideExportedTotals(boolean addsToTotals) {
        long sourceNanos = etl.advanceClock(1);
        export(10);
        long pushTime = group().pushTimeNanos();

        assertThat(importGroup(pushedCounter("done", 100) + "# EOF\n", sourceNanos, addsToTotals))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(List.of(etl.metricValue("done_total"), etl.metricValue("rows_total")))
                .containsExactly(100.0, 10.0);
        assertThat(group().pushTimeNanos()).isEqualTo(pushTime);

        put(pushedCounter("done", 101) + "# EOF\n");
        importGroup(pushedCounter("done", 100) + "# EOF\n", sourceNanos, addsToTotals);
        assertThat(etl.metricValue("done_total")).isEqualTo(101);
    }

    @Test
    void importAddsOnlyToExportedTotals() {
        long sourceNanos = etl.advanceClock(1);
        export(10);
        put(pushedCounter("done", 101) + "# EOF\n");
        String source = pushedCounter("done", 100) + pushedCounter("rows", 5) + "# EOF\n";

        assertThat(importGroup(source, sourceNanos, false)).asString().contains("--add-to-totals");
        importGroup(source, sourceNanos, true);

        assertThat(List.of(etl.metricValue("done_total"), etl.metricValue("rows_total")))
                .containsExactly(101.0, 15.0);
    }

    @Test
    void undoAfterImportOfDeletedTotalIsRejectedAndLosesNothing() {
        long sourceNanos = etl.advanceClock(1);
        etl.setRule("aggregate: true");
        put("# TYPE rows_total counter\nrows_total 10\n");
        replica.run(new Command.Delete(KEY));
        replica.run(((Command.Push) TestRules.put(KEY, "# TYPE rows_total counter\nrows_total 100\n"))
                .asImport(new Command.ImportMetadata(sourceNanos, 0, true, false)));

        assertThat(undo()).asString().contains("imported after its deletion");
        assertThat(etl.metricValue("rows_total")).isEqualTo(100);
        assertThat(replica.view().history().trash().byKey().get(KEY)).isNotNull();
    }

    @Test
    void groupIsPlainAgainOnceItsExportsAreDeleted() {
        put("last 1\n");
        etl.exportNewRun(counter("rows", DELTA, 1));

        deleteMetric("rows_total");

        assertThat(group().hasExports()).isFalse();
    }

    private Outcome importGroup(String body, long pushedAtNanos, boolean addsToTotals) {
        return replica.run(((Command.Push) TestRules.put(KEY, body))
                .asImport(new Command.ImportMetadata(pushedAtNanos, 0, false, addsToTotals)));
    }

    private void export(int value) {
        etl.exportNewRun(
                counter("rows", CUMULATIVE, value),
                upDownCounter("queued", DELTA, value),
                upDownCounter("inflight", CUMULATIVE, 2),
                gauge("fill", 9));
    }

    /** Returns an OpenMetrics counter with a creation time, which a total has too. */
    private static String pushedCounter(String name, int value) {
        return "# TYPE %1$s counter\n%1$s_total %2$d\n%1$s_created 1000\n".formatted(name, value);
    }

    private Outcome put(String body) {
        etl.advanceClock(1);
        return replica.run(TestRules.put(KEY, body));
    }

    private long deleteMetric(String name) {
        SeriesChangeBuilder change = new SeriesChangeBuilder(KEY);
        change.addFamily(group().metrics(name));
        return ((Outcome.SeriesChanged) replica.run(change.build(Command.SeriesAction.DELETE))).deletionId();
    }

    private Outcome undo() {
        return replica.run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));
    }

    private Group group() {
        return Objects.requireNonNull(replica.view().byKey().get(KEY));
    }
}
