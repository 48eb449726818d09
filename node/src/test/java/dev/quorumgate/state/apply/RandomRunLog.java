package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates seeded random logs that mix pings, refused pushes and job monitoring rules with pushes, deletions and
 * expiry.
 */
public final class RandomRunLog {
    private static final List<String> SETTINGS = List.of(
            "failed_when: 'c > 1'",
            "failed_when: ['c == 1', 'd < 0'], each_group: true",
            "each_group: true, grace: 5m",
            "schedule: '0 3 * * 1-5', timezone: Europe/Berlin",
            "schedule: '* * * * *', grace: 1s",
            "expected_every: never",
            "run_labels: [i]",
            "aggregate: true",
            "aggregate: true, drop_labels: [i]",
            "expire_after: 2s, keep_push_time: 2s",
            "expire_series_after: 1s",
            "max_groups: 2",
            "max_series: 6");

    private final Random random;
    private StateView view = StateView.EMPTY;

    public RandomRunLog(long seed) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    public List<Batch> generateBatches(int count) {
        List<Batch> batches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long time = view.position().timeNanos()
                    + TimeUnit.SECONDS.toNanos(i == 0 ? 1_700_000_000 : pick(List.of(0, 1, 60, 60, 60, -500, 90_000)));
            List<Command> commands = Stream.generate(this::randomCommand)
                    .limit(1 + random.nextInt(3))
                    .toList();
            batches.add(new Batch(
                    view.position().appliedIndex() + 1, time, commands, LogFormat.NEWEST, OptionalLong.of(1 << 20)));
            view = CommandExecutor.apply(view, batches.get(i)).next();
        }
        return batches;
    }

    private Command randomCommand() {
        return switch (random.nextInt(30)) {
            case 0 ->
                TestRules.set(Stream.generate(() -> "- {match: '%s', %s}\n"
                                .formatted(pick(List.of("{}", "{job=\"a\"}", "{job=\"b\",i=\"1\"}")), pick(SETTINGS)))
                        .limit(4)
                        .collect(Collectors.joining("", "rules:\n", "")));
            case 1, 2 ->
                new Command.Expire(
                        view.rules().clock().nowNanos(),
                        TimeUnit.SECONDS.toNanos(1),
                        List.of(randomKey(), randomKey()));
            case 3 -> random.nextInt(5) == 0 ? new Command.Wipe() : new Command.Delete(randomKey());
            case 16 ->
                new Command.DeleteGroups(
                        List.of(randomKey()), pick(List.of(Command.Purpose.values())), OptionalLong.empty(), false);
            case 4, 5 -> new Command.Restore(List.of(randomKey()), true, StoreLimits.UNLIMITED);
            case 6 -> TestPushes.failure(randomKey(), "inconsistent");
            case 7, 8, 9 ->
                new Command.Request(
                        new Command.RecordRefusal(
                                randomKey(), Reason.ofPublic(pick(List.of("malformed", "too large"))), "test"),
                        List.of("ann"),
                        Optional.empty());
            case 10, 11, 12, 13 -> TestRules.put(randomKey(), "# TYPE c counter\nc " + random.nextInt(3) + "\n");
            case 14, 15 -> TotalsReplica.post(randomKey(), pick(List.of("d -1", "d 1", "e 1")));
            default ->
                new Command.Ping(
                        randomKey(),
                        pick(List.of(Command.Signal.values())),
                        pick(List.of(0, 0, 1, -1)),
                        random.nextInt(3) == 0 ? random.nextInt(50) : 0,
                        pick(List.of("", "Grüße\n", "x".repeat(1500))),
                        "",
                        JobSettings.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        true,
                        StoreLimits.UNLIMITED,
                        "test");
        };
    }

    private GroupingKey randomKey() {
        return TestPushes.key(pick(List.of("a", "b")), "i", pick(List.of("0", "1")));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
