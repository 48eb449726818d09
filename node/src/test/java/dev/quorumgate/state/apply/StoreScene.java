package dev.quorumgate.state.apply;

import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.buckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.state.apply.Stage.describe;
import static dev.quorumgate.state.apply.Stage.end;
import static dev.quorumgate.state.apply.Stage.keyed;
import static dev.quorumgate.state.apply.Stage.start;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The scenario whose resulting store {@code RecordFormats} saves as a compatibility fixture. It creates every kind of
 * run and sender state, and is not a regular test.
 */
class StoreScene {
    private final Stage stage = new Stage();

    @Test
    void eachTableHasRows() {
        stage.run(
                TestRules.set(
                        "rules: [{match: '{job=\"gone\"}', " + Stage.EXPIRES + "},"
                                + " {match: '{}', aggregate: true, gauges: sum, expected_every: 1h, each_group: true, failed_when: 'rows_total < 5'}]"));
        exports();
        pings();
        stage.run(
                keyed(post(key("renamed", "instance", ""), "c_total 1"), 1),
                post(key("renamed"), "c_total{instance=\"a\"} 1"),
                post(key("low"), "rows_total 1"),
                post(key("imported"), "m 1").importedWith(new Command.Times(1, 0)),
                new Command.NoteRefusal(key("refused"), "because", "host:1"));
        SeriesChangeBuilder series = new SeriesChangeBuilder(key("etl"));
        series.addAll(stage.replica
                .view()
                .family(key("etl"), "rows_total")
                .orElseThrow()
                .family());
        stage.run(series.command(Command.SeriesAction.DELETE));
    }

    private void exports() {
        stage.replica.limitTables(new TableQuota(1 << 20, 2000, 100));
        IntStream.range(0, 30).forEach(i -> stage.export("busy", i));
        stage.replica.limitTables(TableQuota.UNLIMITED);
        stage.export("busy", 0);
        stage.export("etl", 0);
        for (double bound : List.of(5.0, 10.0)) {
            stage.exports.export(TestExports.ofProcess(
                    "p" + bound, gauge("depth", 3), histogram("step", DELTA, buckets(List.of(bound), List.of(3)))));
        }
    }

    private void pings() {
        GroupingKey nightly = key("nightly", "team", "a");
        stage.run(
                describe(nightly, ScheduleSpec.by("0 3 * * *", "Europe/Berlin")),
                start(nightly, "a"),
                start(nightly, "b"));
        stage.after(Duration.ofHours(1), end(nightly, "a", 3), start(nightly, "c"));
        stage.run(
                describe(key("gone", "pod", "good"), ScheduleSpec.every(Duration.ofHours(1))),
                new Command.Delete(key("gone", "pod", "good")),
                end(key("gone", "pod", "failed"), "", 1),
                start(key("gone", "pod", "died"), ""));
        stage.expire();
    }
}
