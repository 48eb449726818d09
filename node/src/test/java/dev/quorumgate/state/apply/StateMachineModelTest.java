package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the state machine produces the same outcomes as a reference model, that its state stays consistent after
 * any push, and that replicas agree regardless of when they restart.
 *
 * <p>Uses seeded random logs with few metric names and labels. {@code -Dsim.seed=N} runs a single seed.
 */
@Tag("slow")
class StateMachineModelTest {
    private static final int BATCHES = 60;

    static LongStream seeds() {
        String seedProperty = System.getProperty("sim.seed");
        return seedProperty == null
                ? LongStream.range(0, Seeds.count(80, 300))
                : LongStream.of(Long.parseLong(seedProperty));
    }

    static LongStream fewSeeds() {
        return seeds().limit(Seeds.count(40, 100));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void outcomesAndSeriesMatchReferenceModel(long seed) {
        NaiveGateway model = new NaiveGateway(seed % 2 != 0);
        StateView view = StateView.EMPTY;

        for (Batch batch : new RandomLog(seed, 0).generateBatches(BATCHES)) {
            StateTransition transition = CommandExecutor.apply(view, batch);
            view = transition.next();

            assertThat(transition.outcomes().stream().map(NaiveGateway::describe))
                    .as("outcomes of %s", batch)
                    .isEqualTo(model.apply(batch));
            assertThat(TestStateViews.exposedSeries(view)).containsExactlyInAnyOrderElementsOf(model.exposedSeries());
            assertThat(pushAndFailureTimes(view)).isEqualTo(model.pushAndFailureTimes());
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void exposesConsistentMetricsWithConsistencyCheckDisabled(long seed) {
        StateView view = StateView.EMPTY;

        RandomLog random = new RandomLog(seed, 50);
        for (Batch batch : seed % 3 == 0 ? random.generateWithRestores(BATCHES) : random.generateBatches(BATCHES)) {
            view = CommandExecutor.apply(view, batch).next();

            List<String> series = TestStateViews.exposedSeries(view);
            assertThat(series).doesNotHaveDuplicates();
            assertThat(findNameCollisions(series)).as("after %s", batch).isEmpty();
            assertThat(view.withheldCount()).isEqualTo(countHiddenFamilies(view));
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void restartAtAnyLogIndexYieldsSameState(long seed) {
        RandomLog random = new RandomLog(seed, 30);
        List<Batch> log = seed % 3 == 0 ? random.generateWithRestores(BATCHES) : random.generateBatches(BATCHES);
        int restartIndex = new Random(seed).nextInt(log.size());
        StateView uninterrupted = StateView.EMPTY;
        StateView restarted = StateView.EMPTY;

        for (int i = 0; i < log.size(); i++) {
            if (i == restartIndex) {
                restarted = TestStateViews.rebuild(restarted);
                assertThat(TestStateViews.dump(restarted)).isEqualTo(TestStateViews.dump(uninterrupted));
            }
            uninterrupted = CommandExecutor.apply(uninterrupted, log.get(i)).next();
            restarted = CommandExecutor.apply(restarted, log.get(i)).next();
        }

        assertThat(TestStateViews.dump(restarted)).isEqualTo(TestStateViews.dump(uninterrupted));
    }

    /**
     * Compares log formats with and without work limits. They search for duplicate series differently, and only the
     * later format can pause or defer commands. Format 9 is excluded, because it restores groups differently.
     */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void workLimitsDoNotChangeEffectOfSmallLogEntries(long seed) {
        StateView unbounded = StateView.EMPTY;
        StateView bounded = StateView.EMPTY;

        // Half of these logs have large families.
        for (Batch batch : new RandomLog(seed % 2 == 0 ? seed : 20 * seed + 19, 40).generateWithRestores(BATCHES / 2)) {
            StateTransition expected = CommandExecutor.apply(unbounded, batch);
            StateTransition transition = CommandExecutor.apply(
                    bounded,
                    new Batch(
                            batch.index(),
                            batch.proposedAtNanos(),
                            batch.commands(),
                            LogFormat.FITTING_KEYS,
                            batch.trashBytesMax()));
            unbounded = expected.next();
            bounded = transition.next();

            assertThat(transition.outcomes()).as("outcomes of %s", batch).isEqualTo(expected.outcomes());
            assertThat(TestStateViews.exposedSeries(bounded)).isEqualTo(TestStateViews.exposedSeries(unbounded));
            assertThat(bounded.withheldCount()).isEqualTo(unbounded.withheldCount());
            assertThat(bounded.history().trash().bytes())
                    .isEqualTo(unbounded.history().trash().bytes());
        }
        assertThat(TestStateViews.dump(TestStateViews.rebuild(bounded))).isEqualTo(TestStateViews.dump(bounded));
    }

    private static List<String> pushAndFailureTimes(StateView view) {
        List<String> times = new ArrayList<>();
        view.byKey()
                .forEachEntry((key, group) -> times.add(key + " " + group.pushTimeNanos() + " "
                        + group.failure().timeNanos()));
        return times;
    }

    /** Counts the families that scrapes omit because of conflicts, by visiting every family of every group. */
    private static long countHiddenFamilies(StateView view) {
        AtomicLong withheld = new AtomicLong();
        view.byName()
                .forEachEntry((name, indexEntry) -> indexEntry
                        .groupsByType()
                        .forEach(holders -> holders.byKey().forEachEntry((key, duplicates) -> {
                            boolean isExposed = !indexEntry.isWithheld()
                                    && indexEntry.exposedGroups().contains(holders)
                                    && duplicates == 0;
                            withheld.addAndGet(isExposed ? 0 : 1);
                        })));
        return withheld.get();
    }

    private static List<String> findNameCollisions(List<String> series) {
        Map<String, String> types = new HashMap<>();
        Set<String> problems = new HashSet<>();
        for (String line : series) {
            String[] parts = line.split(" ", 3);
            String earlierType = types.putIfAbsent(parts[0], parts[1]);
            if (earlierType != null && !earlierType.equals(parts[1])) {
                problems.add(parts[0] + " has two types");
            }
        }
        types.forEach((name, typeName) -> {
            MetricType type = MetricType.valueOf(typeName);
            for (String suffix : List.of("_count", "_sum", "_bucket")) {
                boolean exposed = suffix.equals("_bucket") ? type.hasBuckets() : type.hasSumAndCount();
                if (exposed && types.containsKey(name + suffix)) {
                    problems.add(name + " collides with " + name + suffix);
                }
            }
        });
        return List.copyOf(problems);
    }
}
