package dev.quorumgate.state.apply;

import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.state.apply.ScenarioReplica.exitPing;
import static dev.quorumgate.state.apply.ScenarioReplica.settingsPing;
import static dev.quorumgate.state.apply.ScenarioReplica.startPing;
import static dev.quorumgate.state.apply.ScenarioReplica.withIdempotencyKey;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.common.text.Reason;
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
    private final ScenarioReplica stage = new ScenarioReplica();

    @Test
    void populatesEveryStateTable() {
        stage.run(
                TestRules.set(
                        "rules: [{match: '{job=\"gone\"}', " + ScenarioReplica.SHORT_TTL + "},"
                                + " {match: '{}', aggregate: true, gauges: sum, expected_every: 1h, each_group: true, failed_when: 'rows_total < 5'}]"));
        sendExports();
        sendPings();
        stage.run(
                withIdempotencyKey(post(key("renamed", "instance", ""), "c_total 1"), 1),
                post(key("renamed"), "c_total{instance=\"a\"} 1"),
                post(key("low"), "rows_total 1"),
                post(key("imported"), "m 1").asImport(new Command.ImportMetadata(1, 0)),
                new Command.RecordRefusal(key("refused"), Reason.of("because"), "host:1"));
        SeriesChangeBuilder series = new SeriesChangeBuilder(key("etl"));
        series.addFamily(stage.replica
                .view()
                .family(key("etl"), "rows_total")
                .orElseThrow()
                .family());
        stage.run(series.build(Command.SeriesAction.DELETE));
    }

    private void sendExports() {
        stage.replica.limitTables(new TableQuota(1 << 20, 2000, 100));
        IntStream.range(0, 30).forEach(i -> stage.export("busy", i));
        stage.replica.limitTables(TableQuota.UNLIMITED);
        stage.export("busy", 0);
        stage.export("etl", 0);
        for (double bound : List.of(5.0, 10.0)) {
            stage.exports.export(TestExports.ofProcess(
                    "p" + bound,
                    gauge("depth", 3),
                    histogram("step", DELTA, histogramPoint(List.of(bound), List.of(3)))));
        }
    }

    private void sendPings() {
        GroupingKey nightly = key("nightly", "team", "a");
        stage.run(
                settingsPing(nightly, ScheduleSpec.ofCron("0 3 * * *", "Europe/Berlin")),
                startPing(nightly, "a"),
                startPing(nightly, "b"));
        stage.runAfter(Duration.ofHours(1), exitPing(nightly, "a", 3), startPing(nightly, "c"));
        stage.run(
                settingsPing(key("gone", "pod", "good"), ScheduleSpec.ofInterval(Duration.ofHours(1))),
                new Command.Delete(key("gone", "pod", "good")),
                exitPing(key("gone", "pod", "failed"), "", 1),
                startPing(key("gone", "pod", "died"), ""));
        stage.expireGroups();
    }
}
