package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.LargePushes.counter;
import static dev.quorumgate.state.apply.LargePushes.gauge;
import static dev.quorumgate.state.apply.LargePushes.gaugeFamilies;
import static dev.quorumgate.state.apply.LargePushes.groupPushes;
import static dev.quorumgate.state.apply.LargePushes.nativeHistogram;
import static dev.quorumgate.state.apply.TestPushes.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selectors;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every command type stays within the per-entry work limit for any distribution of stored data, and that a
 * replica loaded from a snapshot pauses, defers and rejects the same commands.
 *
 * <p>Applies seeded random data and commands to a {@link TestReplica}. {@code -Dsim.seeds=N} runs more seeds.
 */
@Tag("slow")
class RandomWorkloadTest {
    private static final List<String> JOBS = List.of("small", "huge", "mixed", "sum");

    private final TestReplica replica = new TestReplica();
    private Random random = new Random();

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("sim.seeds", Seeds.count(1, 4)));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyCommandTypeStaysWithinWorkLimitPerLogEntry(long seed, @TempDir Path directory) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        replica.limitTrash(random.nextBoolean() ? Long.MAX_VALUE : 2 << 20);
        replica.run(randomRules());
        storeRandomGroups();
        List<Runnable> actions = new ArrayList<>(List.of(
                () -> assertThat(replica.run(randomRules())).isEqualTo(Outcome.ACCEPTED),
                this::deleteByMatcher,
                this::deleteByKeys,
                this::expireGroups,
                this::pushManyInOneEntry,
                this::restoreTrash));
        Collections.shuffle(actions, random);
        actions.forEach(Runnable::run);
        restoreTrash();
        replica.run(new Command.Wipe());
        replica.drainBacklog();

        assertThat(replica.view().byKey().size()).isZero();
        assertReplayFromSnapshot(directory);
    }

    private void storeRandomGroups() {
        replica.applyAll(groupPushes(
                1000 + random.nextInt(4000),
                i -> key("small", "instance", "i" + i),
                gaugeFamilies("f", 1 + random.nextInt(12))));
        replica.applyAll(groupPushes(
                1 + random.nextInt(3), i -> key("huge", "part", "p" + i), gauge("f0", random.nextInt(30_000) + 1)));
        replica.applyAll(List.of(TestPushes.put(key("huge"), gaugeFamilies("n", 1 + random.nextInt(5000)))));
        replica.applyAll(List.of(
                TestPushes.put(key("sum"), nativeHistogram("h", 1 + random.nextInt(45), 10_000), counter("c", 5000))));
        // Skips the consistency check, to store the same series in several groups.
        PushedFamily shared = TestPushes.family("f1", MetricType.GAUGE, TestPushes.metric(1));
        replica.applyAll(IntStream.range(0, 300)
                .mapToObj(i -> TestPushes.putUnchecked(
                        key("mixed", "l" + random.nextInt(20), "v" + i % 7, "k" + i % 3, "s" + i % 5), shared))
                .toList());
        replica.applyAll(IntStream.range(0, 140)
                .mapToObj(i -> TestPushes.putUnchecked(
                        key("mixed", "l" + i % 20, "v" + i % 7), gauge("f1", 5, "k" + i % 3), gauge("f2", 5)))
                .toList());
    }

    private Command randomRules() {
        return TestRules.set(IntStream.range(0, 1 + random.nextInt(100))
                .mapToObj(i -> "- {match: '{instance=~\".*" + random.nextInt(100) + ".*\"}', max_series: 100000000}\n")
                .collect(Collectors.joining(
                        "",
                        "rules:\n- {match: '{job=\"sum\"}', aggregate: true}\n- {match: '{job=\"" + randomJob()
                                + "\"}', expire_after: 1s}\n",
                        "")));
    }

    private void deleteByMatcher() {
        String job = randomJob();
        GroupSelector selector =
                Selectors.of(List.of(Selectors.matcher("job", LabelMatcher.Operator.MATCHES, job + ".*")));

        replica.run(Command.DeleteMatching.asOfSequence(
                replica.view().position().sequence(), selector, OptionalLong.empty()));

        assertThat(replica.view().hasJob(job)).isFalse();
    }

    private void deleteByKeys() {
        List<GroupingKey> keys =
                storedKeys().stream().filter(any -> random.nextBoolean()).toList();

        Outcome outcome = replica.run(new Command.DeleteGroups(keys));

        assertThat(((Outcome.Accepted) outcome).deletedGroups()).isEqualTo(keys.size());
    }

    private void expireGroups() {
        for (int i = 0; i < 3; i++) {
            replica.advanceTime(Duration.ofSeconds(1));
            replica.run(new Command.Expire(replica.view().rules().clock().nowNanos(), 1_000_000_000, storedKeys()));
        }
        replica.view()
                .byKey()
                .forEachEntry((key, group) ->
                        assertThat(replica.view().rules().isExpiryDue(group)).isFalse());
    }

    /** Applies many pushes in one log entry, so that some are rejected or deferred. */
    private void pushManyInOneEntry() {
        Command.Push addition = (Command.Push) TestPushes.put(key("sum"), nativeHistogram("h", 45, 1), counter("c", 1));
        List<Command> commands =
                new ArrayList<>(groupPushes(200, i -> key(randomJob(), "instance", "i" + i), gauge("f0", 50)));
        commands.add(new Command.PushGroups(Collections.nCopies(150, addition)));
        commands.addAll(Collections.nCopies(20, addition));
        commands.add(TestPushes.put(key("huge"), gauge("f0", 20_000, "part")));
        Collections.shuffle(commands, random);

        assertThat(replica.applyEntry(commands).get(0)).isNotInstanceOf(Outcome.Deferred.class);
    }

    private void restoreTrash() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().history().trash().byKey().forEachEntry((key, deleted) -> keys.add(key));

        Outcome.Restored outcome = (Outcome.Restored) replica.run(TestPushes.restore(keys, PushPolicy.UNCHECKED));

        assertThat(outcome.groups() + outcome.skipped()).isEqualTo(keys.size());
        assertThat(outcome.reason().text()).doesNotContain("so much work");
    }

    /**
     * Asserts that replay reaches the same state from a snapshot taken while a command is unfinished. Loaded state has
     * a different tree and array layout, which must not affect the work count.
     */
    private void assertReplayFromSnapshot(Path directory) throws IOException {
        StateView view = StateView.EMPTY;
        boolean isLoaded = false;
        for (Batch batch : replica.log()) {
            view = CommandExecutor.apply(view, batch).next();
            if (!isLoaded && !view.backlog().isEmpty()) {
                try (GroupStore store = GroupStore.open(directory.resolve("live"), "shapes")) {
                    store.load();
                    store.checkpoint(view, 1, directory.resolve("snapshot"));
                    StateView loaded = store.load().view();
                    assertThat(loaded.backlog()).isEqualTo(view.backlog());
                    assertThat(loaded.rules()).isEqualTo(view.rules());
                    view = loaded;
                }
                isLoaded = true;
            }
        }
        assertThat(isLoaded).as("a command has taken several entries").isTrue();
        assertThat(view.position()).isEqualTo(replica.view().position());
    }

    private String randomJob() {
        return JOBS.get(random.nextInt(JOBS.size()));
    }

    private List<GroupingKey> storedKeys() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        return keys;
    }
}
