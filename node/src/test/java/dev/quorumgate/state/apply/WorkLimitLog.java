package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.LargePushes.classicHistogram;
import static dev.quorumgate.state.apply.LargePushes.counter;
import static dev.quorumgate.state.apply.LargePushes.gauge;
import static dev.quorumgate.state.apply.LargePushes.gaugeFamilies;
import static dev.quorumgate.state.apply.LargePushes.groupPushes;
import static dev.quorumgate.state.apply.LargePushes.nativeHistogram;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.put;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.otlp.ExportedResource;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.ExportCommands;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selectors;
import dev.quorumgate.state.view.StateView;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates log entries that reach the state machine's work limits, so that commands are deferred, paused and rejected.
 */
public final class WorkLimitLog {
    private static final GroupingKey SUM = key("sum");

    private final TestReplica replica = new TestReplica();

    private WorkLimitLog() {}

    /** Returns log entries to apply to the given state. The final entries leave unfinished commands in the backlog. */
    public static List<Batch> generateBatches(StateView start) {
        WorkLimitLog log = new WorkLimitLog();
        log.replica.expectLargeRequests();
        log.replica.setView(start);
        log.replica.advanceTime(Duration.ofNanos(start.position().timeNanos() - TestReplica.START_NANOS));
        log.clear();
        log.appendAggregatedPushes();
        log.appendSeriesChanges();
        log.appendExports();
        log.overflowTrash();
        log.clear();
        log.triggerDuplicateChecks();
        log.clear();
        log.appendBulkGroupCommands();
        log.clear();
        log.appendUnfinishedCommands();
        return log.replica.log();
    }

    private void appendAggregatedPushes() {
        String gauges = IntStream.range(0, 80).mapToObj(i -> "g" + i + ": max").collect(Collectors.joining(", "));
        replica.run(TestRules.set("rules: [{match: '{}', aggregate: true, gauges: {" + gauges + "}}]"));
        Command addition = put(SUM, counter("c", 1), classicHistogram("h", 10, 12));
        replica.applyEntry(Collections.nCopies(400, addition));
        replica.applyAll(IntStream.range(0, 3500)
                .mapToObj(i -> new Command.Request(put(SUM, counter("c", 1)), List.of(), Optional.of(new UUID(0, i))))
                .toList());

        // After an expensive command, the entry has budget only for cheap commands.
        replica.applyEntry(List.of(
                put(SUM, nativeHistogram("n", 45, 10_000)), put(SUM, classicHistogram("h", 100, 12)), addition));

        // Each small increment decodes a large total. The work counted before the rejection reveals the limit.
        Command.Push expensive = (Command.Push) put(SUM, nativeHistogram("n", 45, 1));
        replica.run(new Command.PushGroups(Collections.nCopies(20, expensive)));
        replica.run(TestRules.set("rules: [{match: '{job=\"sum\"}', aggregate: true}]"));
        for (Command large : List.of(
                put(key("plain"), gaugeFamilies("n", 5000)),
                put(key("plain"), nativeHistogram("n", 150, 10_000)),
                put(SUM, nativeHistogram("o", 90, 10_000)))) {
            List<Command.Push> pushes = new ArrayList<>(List.of((Command.Push) large));
            pushes.addAll(Collections.nCopies(20, expensive));
            replica.run(new Command.PushGroups(pushes));
        }
    }

    private void appendSeriesChanges() {
        IntStream.range(20, 45).forEach(series -> replica.run(put(SUM, counter("grows", series))));
        replica.run(put(SUM, counter("many", 12_000)));
        IntStream.of(1, 1400, 1600).forEach(series -> replica.run(put(SUM, counter("many", series))));
        SeriesChangeBuilder change = new SeriesChangeBuilder(SUM);
        change.addMatching(
                replica.view().family(SUM, "many").orElseThrow().family(),
                metric -> !Label.format(metric.labels()).contains("7"));
        change.addFamily(replica.view().family(SUM, "n").orElseThrow().family());
        Outcome.SeriesChanged deleted = (Outcome.SeriesChanged) replica.run(change.build(Command.SeriesAction.DELETE));
        replica.run(put(SUM, nativeHistogram("n", 1, 1)));
        replica.run(new Command.RestoreSeries(SUM, deleted.deletionId(), true, StoreLimits.UNLIMITED));
    }

    private void appendExports() {
        for (int process = 0; process < 200; process++) {
            export(
                    TestExports.ofProcess("p" + process, TestExports.counter("e", TestExports.CUMULATIVE, 1)),
                    process < 198 ? 1 << 20 : 0);
        }

        // Each data point adds a classic bucket to a large native histogram total.
        HistogramDataPoint.Builder[] points = IntStream.range(0, 45)
                .mapToObj(i -> TestExports.histogramPoint(List.of(1.0), List.of(1))
                        .addAllAttributes(TestExports.attributes("series=s" + i)))
                .toArray(HistogramDataPoint.Builder[]::new);
        export(
                TestExports.request(TestExports.resource(
                        "service.name=sum", TestExports.histogram("n", TestExports.DELTA, points))),
                0);
    }

    private void export(ExportMetricsServiceRequest request, long senderBytesMax) {
        ExportedResource resource = TestExports.read(request);
        GroupingKey key = resource.groupingKey(List.of());
        ExportCommands.ChunkedExport parts =
                ExportCommands.splitIntoChunks(key, resource.process(), resource.families(), PushPolicy.CHECKED);
        replica.run(new Command.Export(
                key,
                List.of(),
                Optional.of(resource.process()),
                parts.chunks().get(0),
                0,
                false,
                parts.refused(),
                true,
                StoreLimits.UNLIMITED,
                senderBytesMax,
                "test"));
    }

    /** Overflows the trash, so that the number of retained groups reveals their estimated size. */
    private void overflowTrash() {
        replica.run(TestRules.set("rules: [{match: '{}', aggregate: true, expire_series_after: 1h}]"));
        replica.run(new Command.Expire(
                replica.view().rules().clock().nowNanos(), Duration.ofHours(1).toNanos(), List.of()));
        replica.applyAll(groupPushes(200, i -> key("full", "i", "i" + i), counter("c", 3)));
        replica.limitTrash(150_000);
        replica.run(new Command.Wipe());
        replica.limitTrash(Long.MAX_VALUE);
    }

    private void triggerDuplicateChecks() {
        replica.applyAll(groupPushes(300, i -> key("a", "instance", "s" + i), gauge("f", 2)));
        replica.run(put(key("a"), gauge("f", 1000, "instance")));
        replica.applyAll(groupPushes(20, i -> key("a", "instance", "s" + 47 * i), gauge("f", 3)));
        replica.run(TestRules.put(key("a", "instance", "s777"), "f 1\n"));
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            labels.addAll(List.of("l" + i, "v"));
            replica.run(put(key("a", "l" + i, "v"), gauge("f", 1)));
        }
        replica.run(put(key("a", labels.toArray(String[]::new)), gauge("f", 2)));
        IntStream.range(62, 68).forEach(count -> replica.run(put(key("packed"), gaugeFamilies("p", count))));
        for (int series = 200; series < 400; series += 10) {
            replica.run(put(key("sizes"), gauge("p", series, "instance")));
            replica.run(TestRules.put(key("sizes", "instance", "s99"), "p 1\n"));
        }
    }

    private void appendBulkGroupCommands() {
        List<GroupingKey> keys =
                IntStream.range(0, 700).mapToObj(i -> key("many", "i", "i" + i)).toList();
        replica.applyAll(groupPushes(keys.size(), keys::get, gaugeFamilies("n", 40)));
        replica.run(slowRules());
        replica.run(TestRules.set("rules: [{match: '{}', expire_after: 1s}]"));
        replica.run(Command.DeleteMatching.asOfSequence(
                replica.view().position().sequence(), GroupSelector.ALL, OptionalLong.of(keys.size())));
        replica.run(TestPushes.restore(keys, PushPolicy.CHECKED));
        for (int i = 0; i < 3; i++) {
            replica.run(new Command.Expire(replica.view().rules().clock().nowNanos(), 1_000_000_000, keys));
        }
        replica.limitTrash(1000);
        replica.run(new Command.DeleteGroups(keys.subList(0, 1)));
        replica.drainBacklog();
        replica.limitTrash(Long.MAX_VALUE);
    }

    private void appendUnfinishedCommands() {
        replica.applyAll(groupPushes(30, i -> key("slow", "i", "x".repeat(3000) + i)));
        GroupSelector slow = Selectors.of(List.of(Selectors.matcher("i", LabelMatcher.Operator.MATCHES, "y{200}")));
        Command deletion =
                Command.DeleteMatching.asOfSequence(replica.view().position().sequence(), slow, OptionalLong.empty());
        IntStream.range(0, 18).forEach(any -> replica.run(deletion));
        IntStream.range(0, 9).forEach(any -> replica.append(deletion).join());
        replica.applyEntry(List.of(slowRules(), slowRules(), put(key("slow"), gauge("m", 1))));
    }

    private static Command slowRules() {
        return TestRules.set(IntStream.range(0, 40)
                .mapToObj(i -> "- {match: '{i=~\"y{50}|i" + i + "\"}', max_groups: 500}\n")
                .collect(Collectors.joining("", "rules:\n", "")));
    }

    /** Deletes all groups and rules, and waits until the trash and the idempotency keys are dropped. */
    private void clear() {
        replica.run(new Command.SetRules(Rules.NONE));
        replica.run(new Command.Wipe());
        replica.advanceTime(Duration.ofHours(25));
        IntStream.range(0, 20).forEach(any -> replica.applyEntry(List.of()));
    }
}
