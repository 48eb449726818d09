package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.Views;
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
class GroupsHistoryTest {
    private static final int BATCHES = 60;

    static LongStream seeds() {
        String one = System.getProperty("sim.seed");
        return one == null ? LongStream.range(0, Seeds.count(80, 300)) : LongStream.of(Long.parseLong(one));
    }

    static LongStream fewSeeds() {
        return seeds().limit(Seeds.count(40, 100));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void givesTheSameVerdictsAsAFullComparison(long seed) {
        NaiveGateway naive = new NaiveGateway(seed % 2 != 0);
        StateView groups = StateView.EMPTY;

        for (Batch batch : new RandomLog(seed, 0).batches(BATCHES)) {
            StateTransition step = CommandExecutor.apply(groups, batch);
            groups = step.next();

            assertThat(step.outcomes().stream().map(NaiveGateway::describe))
                    .as("outcomes of %s", batch)
                    .isEqualTo(naive.apply(batch));
            assertThat(Views.exposedSeries(groups)).containsExactlyInAnyOrderElementsOf(naive.exposedSeries());
            assertThat(timesOf(groups)).isEqualTo(naive.times());
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void exposesConsistentMetricsWithTheCheckOff(long seed) {
        StateView groups = StateView.EMPTY;

        RandomLog random = new RandomLog(seed, 50);
        for (Batch batch : seed % 3 == 0 ? random.batchesWithHistory(BATCHES) : random.batches(BATCHES)) {
            groups = CommandExecutor.apply(groups, batch).next();

            List<String> series = Views.exposedSeries(groups);
            assertThat(series).doesNotHaveDuplicates();
            assertThat(collisionsIn(series)).as("after %s", batch).isEmpty();
            assertThat(groups.withheldCount()).isEqualTo(withheldIn(groups));
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void givesEqualViewsWhereverAReplicaRestarts(long seed) {
        RandomLog random = new RandomLog(seed, 30);
        List<Batch> log = seed % 3 == 0 ? random.batchesWithHistory(BATCHES) : random.batches(BATCHES);
        int stop = new Random(seed).nextInt(log.size());
        StateView straight = StateView.EMPTY;
        StateView restarted = StateView.EMPTY;

        for (int i = 0; i < log.size(); i++) {
            if (i == stop) {
                restarted = Views.restored(restarted);
                assertThat(Views.dump(restarted)).isEqualTo(Views.dump(straight));
            }
            straight = CommandExecutor.apply(straight, log.get(i)).next();
            restarted = CommandExecutor.apply(restarted, log.get(i)).next();
        }

        assertThat(Views.dump(restarted)).isEqualTo(Views.dump(straight));
    }

    /**
     * Compares log formats with and without work limits. They search for duplicate series differently, and only the
     * later format can pause or defer commands. Format 9 is excluded, because it restores groups differently.
     */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void smallEntriesHaveTheSameEffectWhenTheirWorkIsBounded(long seed) {
        StateView unbounded = StateView.EMPTY;
        StateView bounded = StateView.EMPTY;

        // Half of these logs have large families.
        for (Batch batch : new RandomLog(seed % 2 == 0 ? seed : 20 * seed + 19, 40).batchesWithHistory(BATCHES / 2)) {
            StateTransition expected = CommandExecutor.apply(unbounded, batch);
            StateTransition step = CommandExecutor.apply(
                    bounded,
                    new Batch(
                            batch.index(),
                            batch.proposedAtNanos(),
                            batch.commands(),
                            LogFormat.FITTING_KEYS,
                            batch.trashBytesMax()));
            unbounded = expected.next();
            bounded = step.next();

            assertThat(step.outcomes()).as("outcomes of %s", batch).isEqualTo(expected.outcomes());
            assertThat(Views.exposedSeries(bounded)).isEqualTo(Views.exposedSeries(unbounded));
            assertThat(bounded.withheldCount()).isEqualTo(unbounded.withheldCount());
            assertThat(bounded.history().trash().bytes())
                    .isEqualTo(unbounded.history().trash().bytes());
        }
        assertThat(Views.dump(Views.restored(bounded))).isEqualTo(Views.dump(bounded));
    }

    private static List<String> timesOf(StateView groups) {
        List<String> times = new ArrayList<>();
        groups.byKey()
                .forEachEntry((key, group) -> times.add(key + " " + group.pushTimeNanos() + " "
                        + group.failure().timeNanos()));
        return times;
    }

    /** Counts the families that scrapes omit because of conflicts, by visiting every family of every group. */
    private static long withheldIn(StateView groups) {
        AtomicLong withheld = new AtomicLong();
        groups.byName()
                .forEachEntry((name, named) -> named.holders()
                        .forEach(holders -> holders.byKey().forEachEntry((key, duplicates) -> {
                            boolean isExposed =
                                    !named.isWithheld() && named.exposed().contains(holders) && duplicates == 0;
                            withheld.addAndGet(isExposed ? 0 : 1);
                        })));
        return withheld.get();
    }

    private static List<String> collisionsIn(List<String> series) {
        Map<String, String> types = new HashMap<>();
        Set<String> problems = new HashSet<>();
        for (String each : series) {
            String[] parts = each.split(" ", 3);
            String known = types.putIfAbsent(parts[0], parts[1]);
            if (known != null && !known.equals(parts[1])) {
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
