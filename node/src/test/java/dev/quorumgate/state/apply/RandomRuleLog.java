package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Generates seeded random logs with rule changes, several users, retries and clock jumps. Each entry has one command.
 */
public final class RandomRuleLog {
    static final List<String> USERS = List.of("ann", "bob", "eve");

    private static final List<String> SELECTORS =
            List.of("{}", "{job=\"a\"}", "{job=~\"a|b\"}", "{i!=\"0\"}", "{job!=\"a\",i=\"1\"}");

    private final Random random;
    private StateView view;

    public RandomRuleLog(long seed, StateView start) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.view = start;
    }

    public List<Batch> generateBatches(int count) {
        List<Batch> batches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long index = view.position().appliedIndex() + 1;
            long time = view.position().timeNanos()
                    + TimeUnit.SECONDS.toNanos(i == 0 ? 1 : pick(List.of(1, 1, 2, -500, 100)));
            Batch batch = new Batch(
                    index,
                    time,
                    List.of(randomCommand()),
                    LogFormat.RULES,
                    OptionalLong.of(1 << 20),
                    TableQuota.UNLIMITED,
                    List.of(new Batch.Origin("0" + random.nextInt(3), index, 1)));
            view = CommandExecutor.apply(view, batch).next();
            batches.add(batch);
        }
        return batches;
    }

    private Command randomCommand() {
        return switch (random.nextInt(20)) {
            case 0 -> TestRules.set(randomRulesYaml());
            case 1, 2, 3, 4, 5, 6 ->
                new Command.Expire(
                        view.rules().clock().nowNanos() + (random.nextInt(9) == 0 ? 1 : 0),
                        TimeUnit.MILLISECONDS.toNanos(pick(List.of(500, 1000, 9_000_000))),
                        Stream.generate(this::randomKey).limit(9).toList());
            case 7 -> randomClientCommand();
            default ->
                new Command.Request(
                        randomClientCommand(),
                        List.of(pick(USERS)),
                        random.nextBoolean() ? Optional.of(new UUID(1, random.nextInt(2))) : Optional.empty());
        };
    }

    private Command randomClientCommand() {
        return switch (random.nextInt(40)) {
            case 0 -> new Command.Wipe();
            case 1 ->
                new Command.DeleteMatching(
                        GroupSelector.ALL, OptionalLong.empty(), Selection.STEPS_MAX, OptionalLong.empty());
            case 2, 3, 4 -> new Command.Delete(randomKey());
            case 5, 6, 7, 8, 9 -> new Command.Restore(List.of(randomKey()), true, StoreLimits.UNLIMITED);
            default ->
                TestRules.put(
                        randomKey(),
                        "# TYPE c counter\n"
                                + pick(List.of(
                                        "c 1\n",
                                        "c 2\nc{x=\"1\"} 3\n",
                                        "c{x=\"2\"} 1\nc{a=\"2\"} 1\nc{x=\"1\",y=\"1\"} 5\n")));
        };
    }

    private String randomRulesYaml() {
        StringBuilder yaml = new StringBuilder("rules:\n");
        for (int i = 0; i < 4; i++) {
            yaml.append("- {match: '%s', %s}\n"
                    .formatted(
                            pick(SELECTORS),
                            pick(List.of(
                                    "expire_after: 2s, keep_push_time: 2s",
                                    "expire_after: 1s, keep_push_time: 0s",
                                    "expire_after: never",
                                    "max_groups: 2",
                                    "max_series: 2",
                                    "max_series: 7, expected_every: 1h",
                                    "aggregate: true, gauges: max",
                                    "aggregate: true",
                                    "aggregate: false"))));
        }
        if (random.nextBoolean()) {
            yaml.append("access:\n");
            for (int i = 0; i < 5; i++) {
                yaml.append("- {user: '%s', match: '%s', may: %s}\n"
                        .formatted(
                                pick(List.of("ann", "bob", "*")),
                                pick(SELECTORS),
                                pick(List.of(Permission.values())).lowerCaseName()));
            }
        }
        return yaml.toString();
    }

    private GroupingKey randomKey() {
        return TestPushes.key(pick(List.of("a", "b", "c")), "i", pick(List.of("0", "1")));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
