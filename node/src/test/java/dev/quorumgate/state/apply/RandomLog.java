package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selectors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Generates seeded random logs with few metric names and labels, so that pushes overlap and conflict in every possible
 * way.
 */
public final class RandomLog {
    private static final List<String> NAMES =
            List.of("x", "x_count", "x_sum", "x_bucket", "y", "y_count", "push_time_seconds", "z");
    private static final List<String> LABEL_NAMES = List.of("instance", "zone", "a");

    private static final List<LabelMatcher.Operator> OPERATORS = List.of(LabelMatcher.Operator.values());

    private final Random random;
    private final int uncheckedPercent;
    private final boolean isUntypedCompatible;

    /**
     * Whether some pushes are large. Large groups use a different storage layout and a different duplicate series
     * search.
     */
    private final boolean hasLargePushes;

    /**
     * Creates a generator. An odd seed selects a log format in which untyped families are compatible with counters and
     * gauges.
     */
    public RandomLog(long seed, int uncheckedPercent) {
        this.random = new Random(seed);
        this.uncheckedPercent = uncheckedPercent;
        this.isUntypedCompatible = seed % 2 != 0;
        this.hasLargePushes = seed % 20 >= 18;
    }

    public List<Batch> generateBatches(int count) {
        List<Batch> batches = new ArrayList<>();
        long index = 0;
        long time = 1_000_000_000L;
        for (int i = 0; i < count; i++) {
            index += 1 + random.nextInt(2); // configuration entries take indices too
            time += random.nextInt(1000) - 200; // the leader's clock may step back
            List<Command> commands = new ArrayList<>();
            for (int j = 1 + random.nextInt(3); j > 0; j--) {
                commands.add(randomCommand());
            }
            batches.add(new Batch(
                    index, time, commands, isUntypedCompatible ? LogFormat.IMPORTS : 3, OptionalLong.empty()));
        }
        return batches;
    }

    /**
     * Returns random entries in log format {@code HISTORY}, with restores, a small trash, and gaps of seconds to hours
     * between entries.
     */
    public List<Batch> generateWithRestores(int count) {
        List<Batch> batches = new ArrayList<>();
        long time = 0;
        for (Batch batch : generateBatches(count)) {
            time += TimeUnit.SECONDS.toNanos(1L << random.nextInt(17));
            List<Command> commands = new ArrayList<>(batch.commands());
            List<GroupingKey> keys = Stream.generate(this::randomKey).limit(6).toList();
            commands.add(
                    random.nextInt(3) == 0
                            ? new Command.DeleteGroups(keys)
                            : new Command.Restore(keys, random.nextInt(100) >= uncheckedPercent, randomLimits()));
            batches.add(new Batch(
                    batch.index(), time, commands, LogFormat.HISTORY, OptionalLong.of(random.nextInt(40_000))));
        }
        return batches;
    }

    private Command randomCommand() {
        return switch (random.nextInt(60)) {
            case 0, 1, 2, 3, 4, 5 -> new Command.Delete(randomKey());
            case 6, 7, 8 ->
                new Command.RecordFailure(randomKey(), Reason.of("because"), randomLimits(), randomSource());
            case 9, 10 ->
                new Command.DeleteMatching(
                        randomSelector(),
                        random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextInt(4)),
                        random.nextInt(3) > 0 ? Command.DeleteMatching.UNLIMITED_STEPS : random.nextInt(60),
                        OptionalLong.empty());
            case 11, 12, 13, 14, 15, 16 ->
                new Command.PushGroups(Stream.generate(this::randomValidPush)
                        .limit(random.nextInt(4))
                        .toList());
            case 17 -> new Command.Wipe();
            default -> randomPush();
        };
    }

    private Command.Push randomValidPush() {
        return randomPush() instanceof Command.Push push ? push : randomValidPush();
    }

    private Command randomPush() {
        Map<String, PushedFamily> families = new TreeMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            PushedFamily family = randomFamily();
            families.put(family.name(), family);
        }
        for (int i = shouldEnlargePush() ? 70 : 0; i > 0; i--) {
            families.put("w" + i, TestPushes.family("w" + i, MetricType.GAUGE, TestPushes.metric(random.nextInt(100))));
        }
        return TestPushes.command(
                randomKey(),
                random.nextBoolean() ? Command.Scope.GROUP : Command.Scope.NAMED_FAMILIES,
                new PushPolicy(random.nextInt(100) >= uncheckedPercent, PushLimits.UNLIMITED, randomLimits()),
                randomSource(),
                families.values().toArray(PushedFamily[]::new));
    }

    /** Returns either no cardinality limits, or limits close to the amount that a random log stores. */
    private StoreLimits randomLimits() {
        return switch (random.nextInt(6)) {
            case 0 -> new StoreLimits(3 + random.nextInt(8), StoreLimits.NONE);
            case 1 -> new StoreLimits(StoreLimits.NONE, 8 + random.nextInt(30));
            case 2 -> new StoreLimits(3 + random.nextInt(8), 8 + random.nextInt(30));
            default -> StoreLimits.UNLIMITED;
        };
    }

    private String randomSource() {
        return "10.0.0." + random.nextInt(3) + ":" + random.nextInt(1000);
    }

    private GroupSelector randomSelector() {
        List<LabelMatcher> matchers = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String name = random.nextInt(4) == 0 ? "job" : LABEL_NAMES.get(random.nextInt(LABEL_NAMES.size()));
            LabelMatcher.Operator operator = OPERATORS.get(random.nextInt(OPERATORS.size()));
            String value = List.of("a", "1", "", "a|1", ".+").get(random.nextInt(5));
            matchers.add(Selectors.matcher(name, operator, value));
        }
        return Selectors.of(matchers);
    }

    private GroupingKey randomKey() {
        Map<String, String> labels = new TreeMap<>(Map.of("job", random.nextInt(4) == 0 ? "b" : "a"));
        for (String name : LABEL_NAMES) {
            if (random.nextInt(3) == 0) {
                labels.put(name, random.nextInt(3) == 0 ? "" : "1");
            }
        }
        return GroupingKey.of(labels);
    }

    private PushedFamily randomFamily() {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        MetricType type = name.equals("x") || name.equals("y")
                ? MetricType.ofNumber(random.nextInt(6)).orElseThrow()
                : random.nextInt(6) == 0 ? MetricType.COUNTER : MetricType.GAUGE;
        Optional<String> help = random.nextInt(3) == 0 ? Optional.of("help " + random.nextInt(3)) : Optional.empty();
        List<PushedMetric> metrics = new ArrayList<>();
        for (int i = random.nextInt(10) == 0 ? 0 : 1 + random.nextInt(2); i > 0; i--) {
            List<Label> labels = new ArrayList<>();
            for (String label : LABEL_NAMES) {
                if (random.nextInt(4) == 0) {
                    labels.add(new Label(label, random.nextInt(3) == 0 ? "" : "1"));
                }
            }
            metrics.add(TestPushes.metric(random.nextInt(100)).withLabels(labels));
        }
        if (shouldEnlargePush()) {
            String padding = "p".repeat(random.nextInt(4) == 0 ? 500 : 1);
            for (int i = 0; i < 40; i++) {
                metrics.add(TestPushes.metric(random.nextInt(100), "n", padding + i));
            }
        }
        return new PushedFamily(new FamilyMetadata(name, type, help, Optional.empty()), metrics);
    }

    private boolean shouldEnlargePush() {
        return hasLargePushes && random.nextInt(8) == 0;
    }
}
