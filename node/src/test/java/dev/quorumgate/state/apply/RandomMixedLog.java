package dev.quorumgate.state.apply;

import dev.quorumgate.admin.cli.importing.BackupImportCommands;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.otlp.ExportedResource;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.ExportCommands;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.select.Selectors;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates seeded random log entries with every command type. Names and labels come from small sets, so that they are
 * often empty, equal or conflicting.
 */
public final class RandomMixedLog {
    private static final List<String> SELECTORS =
            List.of("{}", "{}", "{job=\"a\"}", "{job=~\"a|b\"}", "{instance=\"\"}", "{instance!=\"\"}", "{env=\"x\"}");
    private static final List<String> SETTINGS = List.of(
            "aggregate: true",
            "aggregate: true",
            "aggregate: true, gauges: sum",
            "aggregate: true, gauges: {'batch*': max}",
            "aggregate: true, drop_labels: [instance]",
            "aggregate: true, drop_labels: [env]",
            "aggregate: false",
            "expire_after: 2s, keep_push_time: 2s",
            "expire_after: 1s, keep_push_time: 0s",
            "expire_series_after: 1s",
            "max_groups: 4",
            "failed_when: 'batch_count{env=\"x\"} < 2', fail_after: 2, last_success: z",
            "expected_every: 1m, max_duration: 1s, levels: runs_total, labels: {team: a}",
            "max_series: 12",
            "failed_when: 'runs_total > 1', each_group: true",
            "schedule: '* * * * *'");
    private static final List<String> NAMES = List.of(
            "runs_total",
            "runs_total",
            "runs_total",
            "runs_created",
            "z",
            "batch",
            "batch_count",
            "batch_sum",
            "batch_bucket");
    private static final StoreLimits TIGHT = new StoreLimits(5, 25);

    private final Random random;
    private final boolean hasUncheckedPushes;

    /** Whether grouping keys often contain the label {@code le} or {@code quantile}. */
    private final boolean hasBucketLabelKeys;

    private StateView view = StateView.EMPTY;
    private StateView backup = StateView.EMPTY;

    public RandomMixedLog(long seed, boolean hasUncheckedPushes) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.hasUncheckedPushes = hasUncheckedPushes;
        this.hasBucketLabelKeys = oneIn(4);
    }

    /** Returns a random log entry to apply to the given state. */
    public Batch nextBatch(StateView current, int format) {
        view = current;
        long index = view.position().appliedIndex() + 1;
        long seconds = oneIn(200) ? 90_000 : pick(List.of(0, 1, 1, 60, -500));
        backup = oneIn(20) ? view : backup;
        List<Command> commands = randomList(
                pick(List.of(1, 1, 1, 3)),
                () -> format >= LogFormat.FITTING_KEYS && oneIn(12)
                        ? randomBackupImport()
                        : format >= LogFormat.FAIR_SHARES && oneIn(15) ? randomPauseOrSettings() : randomCommand());
        return new Batch(
                index,
                Math.max(TestExports.TIME, view.position().timeNanos() + TimeUnit.SECONDS.toNanos(seconds)),
                commands,
                format,
                OptionalLong.of(oneIn(10) ? 3000 : 1 << 20),
                oneIn(40) ? new TableQuota(5000, 1500, 3) : TableQuota.UNLIMITED,
                oneIn(20) ? List.of(new Batch.Origin("0" + random.nextInt(2), index, commands.size())) : List.of());
    }

    private Command randomCommand() {
        return switch (random.nextInt(24)) {
            case 0 -> randomRules();
            case 1, 2 ->
                new Command.Expire(
                        view.rules().clock().nowNanos(),
                        TimeUnit.SECONDS.toNanos(1),
                        randomList(3, this::pickStoredKey));
            case 3, 4 -> randomSeriesChange(pick(List.of(Command.SeriesAction.MERGE, Command.SeriesAction.EXPIRE)));
            case 5 ->
                oneIn(4)
                        ? new Command.Resume(random.nextInt(2))
                        : new Command.KeyedPush(randomPush(), randomIdempotencyKey());
            case 6 ->
                randomPush()
                        .asImport(new Command.ImportMetadata(
                                view.position().timeNanos() - pick(List.of(0L, 100_000_000_000L)),
                                pick(List.of(0L, TestExports.TIME)),
                                oneIn(2),
                                oneIn(2)));
            case 7, 8, 9 ->
                new Command.Request(
                        randomClientCommand(),
                        List.of(pick(List.of("ann", "bob"))),
                        oneIn(2) ? Optional.of(randomIdempotencyKey()) : Optional.empty());
            default -> randomClientCommand();
        };
    }

    private Command randomBackupImport() {
        Group saved = backup.byKey().get(pickKey(backup.byKey()));
        try {
            List<Command> parts = saved == null
                    ? List.of()
                    : BackupImportCommands.of(saved, backup.position().timeNanos(), randomPushRules());
            return parts.isEmpty() ? randomCommand() : pick(parts);
        } catch (Exception e) {
            throw new AssertionError("a stored group cannot be imported: " + saved, e);
        }
    }

    private Command randomClientCommand() {
        return switch (random.nextInt(28)) {
            case 0 -> oneIn(3) ? new Command.Wipe() : randomDeleteMatching();
            case 1, 2 -> new Command.Delete(pickStoredKey());
            case 3 -> new Command.DeleteGroups(randomList(3, this::pickStoredKey));
            case 4, 5 ->
                TestPushes.restore(
                        randomList(2, () -> pickKey(view.history().trash().byKey())), randomPushRules());
            case 6, 7 -> randomSeriesChange(Command.SeriesAction.DELETE);
            case 8, 9 -> randomSeriesRestore();
            case 10 ->
                oneIn(2)
                        ? TestPushes.failure(randomKey(), "inconsistent")
                        : new Command.RecordRefusal(randomKey(), Reason.of("malformed"), "test");
            case 11 -> randomPing();
            case 12, 13, 14, 15 -> randomExport();
            case 16 -> new Command.PushGroups(randomList(3, this::randomPush));
            default -> randomPush();
        };
    }

    private Command randomRules() {
        String yaml = "rules:\n"
                + String.join(
                        "", randomList(4, () -> "- {match: '%s', %s}\n".formatted(pick(SELECTORS), pick(SETTINGS))));
        if (oneIn(3)) {
            yaml += "- {match: '{}', resource_labels: [env]}\n";
        }
        if (oneIn(4)) {
            yaml += "access: [{user: ann, match: '%s', may: [push, delete]}]\n".formatted(pick(SELECTORS));
        }
        return TestRules.set(yaml);
    }

    private Command.Push randomPush() {
        while (true) {
            List<PushedFamily> families = new ArrayList<>();
            for (String name : new TreeSet<>(randomList(
                    3,
                    () -> hasBucketLabelKeys && oneIn(3) ? pick(List.of("y_bucket", "batch_bucket")) : pick(NAMES)))) {
                families.add(
                        oneIn(30)
                                ? TestPushes.family(name, MetricType.GAUGE)
                                : TestRules.parseFamilies(randomFamilyText(name))[0]);
            }
            Command command = TestPushes.command(
                    randomKey(),
                    pick(List.of(Command.Scope.values())),
                    randomPushRules(),
                    pick(List.of("h1:1", "h2:1")),
                    families.toArray(PushedFamily[]::new));
            if (command instanceof Command.Push push) {
                return push;
            }
        }
    }

    private String randomFamilyText(String name) {
        String defaultType = name.equals("runs_total") ? "counter" : name.equals("batch") ? "histogram" : "untyped";
        String type =
                oneIn(3) ? pick(List.of("untyped", "untyped", "gauge", "gauge", "counter", "summary")) : defaultType;
        String lines = switch (type) {
            case "histogram" ->
                "%1$s_bucket{%2$sle=\"" + (oneIn(9) ? 2 : 1)
                        + "\"} 1\n%1$s_bucket{%2$sle=\"+Inf\"} %3$d\n%1$s_sum{%2$s} 7\n%1$s_count{%2$s} %3$d\n";
            case "summary" -> "%1$s_sum{%2$s} 7\n%1$s_count{%2$s} %3$d\n";
            default -> name.endsWith("_bucket") ? "%1$s{%2$sle=\"+Inf\"} %3$d\n" : "%1$s{%2$s} %3$d\n";
        };
        StringBuilder text = new StringBuilder(oneIn(5) ? "# HELP " + name + " Text " + random.nextInt(2) + "\n" : "");
        text.append("# TYPE %s %s\n".formatted(name, type));
        for (String labels : new TreeSet<>(randomList(2, () -> formatRandomLabels("%s=\"%s\",")))) {
            text.append(lines.formatted(name, labels, 1 + random.nextInt(3)));
        }
        return text.toString();
    }

    private Command randomExport() {
        String process = "service.name=%s service.instance.id=%d env=%s"
                .formatted(randomJob(), random.nextInt(2), pick(List.of("", "x")));
        ExportedResource resource = TestExports.read(TestExports.request(TestExports.resource(
                process, randomList(3, this::randomOtlpMetric).toArray(Metric.Builder[]::new))));
        List<String> labels = oneIn(20)
                ? List.of()
                : view.rules().document().resourceLabelsOf(resource.job(), SelectorMatcher.DIRECT);
        PushPolicy flags = randomPushRules();
        ExportCommands.ChunkedExport parts = ExportCommands.splitIntoChunks(
                resource.groupingKey(labels), resource.process(), resource.families(), flags);
        return new Command.Export(
                resource.groupingKey(labels),
                labels,
                Optional.of(resource.process()),
                parts.chunks().get(0),
                oneIn(4) ? random.nextInt(9) : 0,
                oneIn(9),
                parts.refused(),
                flags.checked(),
                flags.storeLimits(),
                pick(List.of(1000, 2000)),
                "test");
    }

    private Metric.Builder randomOtlpMetric() {
        AggregationTemporality temporality = pick(List.of(TestExports.DELTA, TestExports.CUMULATIVE));
        List<Integer> observations = randomList(3, () -> random.nextInt(4));
        return switch (random.nextInt(8)) {
            case 0, 1 ->
                TestExports.gauge(
                        pick(List.of("batch.count", "batch.count", "batch.sum", "batch", "z")), random.nextInt(9));
            case 2, 3 ->
                TestExports.histogram("batch", temporality, TestExports.histogramPoint(List.of(1.0), observations));
            case 4 ->
                oneIn(2)
                        ? TestExports.upDownCounter("z", temporality, 1)
                        : TestExports.exponentialHistogram(
                                "batch", temporality, TestExports.exponentialPoint(observations));
            default ->
                TestExports.counter(
                        "runs",
                        temporality,
                        randomList(2, () -> TestExports.point(random.nextInt(9), formatRandomLabels("%s=%s ")))
                                .toArray(NumberDataPoint.Builder[]::new));
        };
    }

    private Command randomPauseOrSettings() {
        if (oneIn(2)) {
            Command.Push push = randomPush();
            return push.withSettings(Optional.of(randomPing(push.key(), Command.Signal.LOG)));
        }
        GroupingKey key = pickStoredKey();
        return new Command.SetPauses(
                key.job(),
                oneIn(2) ? List.of() : List.of(new Command.PausedCheck(key, key)),
                Duration.ofSeconds(pick(List.of(0, 1, 600))),
                "ann",
                "test",
                pick(List.of("", "a note")));
    }

    private Command randomPing() {
        return randomPing(randomKey(), pick(List.of(Command.Signal.values())));
    }

    private Command.Ping randomPing(GroupingKey key, Command.Signal signal) {
        PushPolicy flags = randomPushRules();
        return new Command.Ping(
                key,
                signal,
                random.nextInt(2),
                random.nextInt(3),
                pick(List.of("", "output")),
                pick(List.of("", "db-1")),
                JobSettingsParser.parse(pick(List.of(
                                Map.of(),
                                Map.of("schedule", List.of("@daily"), "grace", List.of("1m")),
                                Map.of("run_labels", List.of("instance")),
                                Map.of("schedule", List.of("none")))))
                        .settings(),
                Reason.ofPublic(pick(List.of("", "", "a mistake"))),
                Reason.NONE,
                Reason.NONE,
                flags.checked(),
                flags.storeLimits(),
                "test");
    }

    private Command randomDeleteMatching() {
        LabelMatcher matcher = Selectors.matcher(
                pick(List.of("instance", "env")),
                pick(List.of(LabelMatcher.Operator.values())),
                pick(List.of("", "h1", "x")));
        return Command.DeleteMatching.asOfSequence(
                view.position().sequence(),
                Selectors.of(List.of(matcher)),
                oneIn(3) ? OptionalLong.of(1) : OptionalLong.empty());
    }

    private Command randomSeriesChange(Command.SeriesAction action) {
        GroupingKey key = pickStoredKey();
        SeriesChangeBuilder change = new SeriesChangeBuilder(key);
        Group group = view.byKey().get(key);
        for (GroupFamily stored :
                group == null ? List.<GroupFamily>of() : group.families().toList()) {
            if (action == Command.SeriesAction.MERGE) {
                change.addMatching(stored.family(), metric -> Aggregation.hasEmptyLabel(metric) && !oneIn(5));
            } else if (oneIn(5)) {
                change.addFamily(stored.family());
            } else {
                change.addMatching(stored.family(), any -> oneIn(2));
            }
        }
        return change.build(action);
    }

    private Command randomSeriesRestore() {
        PushPolicy flags = randomPushRules();
        List<Command> restores = new ArrayList<>();
        view.history()
                .trash()
                .series()
                .forEachEntry((id, series) -> restores.add(
                        new Command.RestoreSeries(series.key(), id, flags.checked(), flags.storeLimits())));
        return restores.isEmpty() ? new Command.RestoreSeries(randomKey(), 1, true, TIGHT) : pick(restores);
    }

    private PushPolicy randomPushRules() {
        return new PushPolicy(
                !hasUncheckedPushes || oneIn(2), PushLimits.UNLIMITED, oneIn(12) ? TIGHT : StoreLimits.UNLIMITED);
    }

    private UUID randomIdempotencyKey() {
        return new UUID(1, random.nextInt(3));
    }

    private GroupingKey pickStoredKey() {
        return pickKey(view.byKey());
    }

    private GroupingKey pickKey(SortedTree<GroupingKey, ?> groups) {
        List<GroupingKey> keys = new ArrayList<>(List.of(randomKey()));
        groups.forEachEntry((key, any) -> keys.add(key));
        return pick(keys);
    }

    private GroupingKey randomKey() {
        Map<String, String> labels = randomLabels();
        labels.put("job", randomJob());
        if (hasBucketLabelKeys) {
            labels.put("zone", "z");
        }
        if (oneIn(hasBucketLabelKeys ? 2 : 20)) {
            labels.put(pick(List.of("le", "le", "quantile")), "+Inf");
        }
        return GroupingKey.of(labels);
    }

    private String randomJob() {
        return oneIn(8) ? "b" : "a";
    }

    private String formatRandomLabels(String pattern) {
        return randomLabels().entrySet().stream()
                .map(label -> pattern.formatted(label.getKey(), label.getValue()))
                .collect(Collectors.joining());
    }

    private Map<String, String> randomLabels() {
        Map<String, String> labels = new TreeMap<>();
        if (oneIn(2)) {
            labels.put("instance", pick(List.of("", "", "h1", "h1", "h2")));
        }
        if (oneIn(4)) {
            labels.put("env", pick(List.of("", "x")));
        }
        return labels;
    }

    private <T> List<T> randomList(int countMax, Supplier<T> supplier) {
        return Stream.generate(supplier).limit(1 + random.nextInt(countMax)).toList();
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
