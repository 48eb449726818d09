package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that no mix of commands crashes a node, makes replicas diverge, or hides an acknowledged value.
 *
 * <p>Two replicas apply a {@link RandomMixedLog}, and one of them is reloaded after each entry. {@code -Dmixed.seeds=N}
 * runs the seeds below N, and {@code -Dmixed.first=N} skips them.
 */
class MixedModelTest {
    private static final int ENTRIES = 250;
    private static final int ENTRIES_BEFORE_UPGRADE = 120;

    private final ScrapeCache cache = new ScrapeCache(1 << 20);
    private StateView running = StateView.EMPTY;
    private StateView reloaded = StateView.EMPTY;

    static LongStream seeds() {
        return LongStream.range(Long.getLong("mixed.first", 0), Long.getLong("mixed.seeds", Seeds.count(10, 300)));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void scrapeHasEveryAcknowledgedValueWithConsistencyCheck(long seed, @TempDir Path directory) throws IOException {
        RandomMixedLog log = new RandomMixedLog(seed, false);
        for (int i = 0; i < ENTRIES; i++) {
            Batch batch = withPeriodicSmallQuota(log.nextBatch(running, LogFormat.NEWEST));
            int last = batch.commands().size() - 1;
            StateView before = CommandExecutor.apply(
                            running,
                            new Batch(
                                    batch.index(),
                                    batch.proposedAtNanos(),
                                    batch.commands().subList(0, last),
                                    batch.format(),
                                    batch.trashBytesMax(),
                                    batch.quota(),
                                    List.of()))
                    .next();
            Outcome outcome = applyToBothReplicas(batch).get(last);

            Map<String, Double> scrape = Samples.fromScrape(running, cache);
            assertScrapeHasStoredValues(scrape);
            Map<String, Double> earlier = new HashMap<>(Samples.fromScrape(before, cache));
            if (outcome instanceof Outcome.Restored) {
                earlier.keySet().removeAll(findReplacedSeries(before));
            }
            new ScrapeDiff(before.rules().document(), earlier, scrape)
                    .assertMatchesCommand(batch.commands().get(last), outcome);
        }
        assertThat(TestStateViews.dump(saveAndReload(running, directory))).isEqualTo(TestStateViews.dump(running));
    }

    /**
     * Does not require every value in the scrape, because pushes that skip the consistency check may hide each other's
     * series.
     */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void replicasAgreeAndScrapeIsValidWithoutConsistencyCheck(long seed) throws IOException {
        applyAndCompareScrapes(new RandomMixedLog(~seed, true), ENTRIES);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void randomFormat7StateIsConsistentAfterUpgrade(long seed) throws IOException {
        RandomMixedLog log = new RandomMixedLog(seed << 32, seed % 2 == 0);
        for (int i = 0; i < ENTRIES_BEFORE_UPGRADE; i++) {
            running = i % 25 == 0 ? TestStateViews.rebuild(running) : running;
            running = CommandExecutor.apply(running, log.nextBatch(running, LogFormat.BOUNDED_WORK))
                    .next();
        }
        reloaded = TestStateViews.rebuild(running);
        applyAndCompareScrapes(log, ENTRIES / 5);
    }

    private void applyAndCompareScrapes(RandomMixedLog log, int entries) throws IOException {
        for (int i = 0; i < entries; i++) {
            applyToBothReplicas(log.nextBatch(running, LogFormat.NEWEST));
            assertThat(Samples.fromScrape(running, cache)).isEqualTo(Samples.fromScrape(reloaded, new ScrapeCache(0)));
        }
    }

    private List<Outcome> applyToBothReplicas(Batch batch) {
        StateTransition transition = CommandExecutor.apply(running, batch);
        StateTransition reloadedTransition = CommandExecutor.apply(reloaded, batch);
        running = transition.next();
        reloaded = TestStateViews.rebuild(reloadedTransition.next());

        assertThat(reloadedTransition.outcomes()).as("outcomes of %s", batch).isEqualTo(transition.outcomes());
        assertThat(reloadedTransition.steps()).as("steps of %s", batch).isEqualTo(transition.steps());
        assertThat(TestStateViews.derivedState(reloaded))
                .as("view after %s", batch)
                .isEqualTo(TestStateViews.derivedState(running));
        running.byKey()
                .forEachEntry((key, group) -> group.families().toList().forEach(groupFamily -> {
                    for (MetricCursor series = groupFamily.family().cursor(); series.nextMetric(); ) {
                        assertThat(series.labels().containsAll(key.labels()))
                                .as("%s has the labels of %s after %s", groupFamily, key, batch)
                                .isTrue();
                    }
                }));
        return transition.outcomes();
    }

    private void assertScrapeHasStoredValues(Map<String, Double> scrape) throws IOException {
        List<GroupFamily> stored = new ArrayList<>();
        running.byKey()
                .forEachEntry((key, group) -> stored.addAll(group.families().toList()));
        for (GroupFamily groupFamily : stored) {
            Samples.of(groupFamily.family(), series -> series)
                    .forEach((series, value) -> assertThat(scrape.get(series))
                            .as("stored %s", series)
                            .isEqualTo(value));
        }
    }

    /**
     * Returns the series that a restore replaced with values from a newer push. This happens to old imported values,
     * unless they are totals.
     */
    private Set<String> findReplacedSeries(StateView before) throws IOException {
        List<GroupFamily> replaced = new ArrayList<>();
        before.byKey().forEachEntry((key, group) -> {
            if (!group.hasExports()
                    && before.rules().document().aggregationOf(key).isEmpty()) {
                group.families().toList().stream()
                        .filter(groupFamily -> running.family(key, groupFamily.name())
                                .filter(current -> current.pushedAtNanos() > groupFamily.pushedAtNanos())
                                .isPresent())
                        .forEach(replaced::add);
            }
        });
        Set<String> series = new HashSet<>();
        for (GroupFamily groupFamily : replaced) {
            series.addAll(Samples.of(groupFamily.family(), name -> name).keySet());
        }
        return series;
    }

    private static StateView saveAndReload(StateView view, Path directory) throws IOException {
        try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
            store.load();
            store.checkpoint(view, 1, directory.resolve("snapshot"));
        }
        try (GroupStore store = GroupStore.open(directory.resolve("snapshot"), "c")) {
            return store.load().view();
        }
    }

    /** The scraped samples before and after a command, with assertions on their difference. */
    private record ScrapeDiff(Rules rules, Map<String, Double> before, Map<String, Double> after) {
        void assertMatchesCommand(Command command, Outcome outcome) throws IOException {
            if (command instanceof Command.Request request) {
                assertMatchesCommand(request.command(), outcome);
            } else if (command instanceof Command.KeyedPush keyed) {
                assertMatchesCommand(keyed.push(), outcome);
            } else if (outcome instanceof Outcome.Restored restored && restored.groups() > 0) {
                assertNoTotalDecreased();
            } else if (command instanceof Command.Export export && outcome instanceof Outcome.SendersFull) {
                assertExported(export, Long.MAX_VALUE);
            } else if (!(outcome instanceof Outcome.Accepted
                            || outcome instanceof Outcome.Exported
                            || outcome instanceof Outcome.SeriesChanged)
                    || Hint.isPresentIn(Hint.Repeated.class, outcome)) {
                assertUnchangedExcept(Set.of());
            } else if (command instanceof Command.Export export) {
                assertExported(
                        export,
                        outcome instanceof Outcome.Exported exported
                                ? exported.refused().count()
                                : 0);
            } else if (command instanceof Command.PushGroups multiPush) {
                assertPushed(
                        multiPush.pushes().get(multiPush.pushes().size() - 1),
                        multiPush.pushes().size() == 1);
            } else if (command instanceof Command.Push push
                    && (push.imported().isEmpty() || outcome.equals(Outcome.ACCEPTED))) {
                assertPushed(push, true);
            }
        }

        private void assertPushed(Command.Push push, boolean isOnlyPush) throws IOException {
            Optional<Aggregation> aggregation = rules.aggregationOf(push.key())
                    .filter(any -> push.imported().isEmpty());
            for (MetricFamily family : push.families()) {
                if (family.metricCount() == 0
                        || (aggregation.isPresent() && family.name().endsWith("_created"))) {
                    continue;
                }
                boolean isAdditive =
                        family.type() == MetricType.COUNTER || family.type().hasSumAndCount();
                Samples.of(
                                family,
                                series -> aggregation
                                        .map(rule -> aggregatedSeriesName(series, rule))
                                        .orElse(series))
                        .forEach((series, value) -> {
                            assertThat(after.get(series))
                                    .as("%s of %s", series, push)
                                    .isNotNull();
                            // A new bucket starts with the earlier observations below its bound.
                            boolean isNewBound = series.contains("_bucket") && !before.containsKey(series);
                            if (aggregation.isEmpty()
                                    || (isAdditive && isOnlyPush && !isNewBound && !wasTotalReset(series, value))) {
                                assertThat(after.get(series))
                                        .as("%s of %s", series, push)
                                        .isEqualTo(
                                                value + (aggregation.isEmpty() ? 0 : before.getOrDefault(series, 0.0)));
                            }
                        });
            }
            if (aggregation.isPresent() && isOnlyPush) {
                assertThat(before.keySet().stream()
                                .allMatch(series -> series.contains("_bucket") || after.containsKey(series)))
                        .as("%s keeps all series", push)
                        .isTrue();
            }
        }

        /**
         * Returns whether a histogram total appears to have been reset, as happens when its native buckets are dropped.
         * {@code ChangingBucketsTest} covers the timing.
         */
        private boolean wasTotalReset(String series, double pushed) {
            return series.startsWith("batch") && Objects.equals(after.get(series), pushed);
        }

        private void assertExported(Command.Export export, long refusedPoints) throws IOException {
            Aggregation rule = rules.aggregationOf(export.key()).orElse(Aggregation.DEFAULT);
            Set<String> exported = new HashSet<>();
            long incomplete = 0;
            for (Command.Points metric : export.metrics()) {
                Set<String> totals = Samples.of(metric.family(), series -> aggregatedSeriesName(series, rule))
                        .keySet();
                incomplete +=
                        totals.stream().allMatch(series -> series.contains("_bucket") || after.containsKey(series))
                                ? 0
                                : 1;
                exported.addAll(totals);
            }
            assertUnchangedExcept(exported);
            if (export.id() == 0) { // otherwise it may be a retry
                assertThat(incomplete)
                        .as("missing metrics of %s in %s", exported, after)
                        .isLessThanOrEqualTo(refusedPoints);
            }
        }

        /** Asserts that a restore decreased no total. {@code ExportsModelTest} checks the exact amounts. */
        private void assertNoTotalDecreased() {
            before.forEach((series, value) -> {
                if (series.contains("_total") || series.contains("_count")) {
                    assertThat(after.get(series)).as("restored %s", series).isGreaterThanOrEqualTo(value);
                }
            });
        }

        private void assertUnchangedExcept(Set<String> changed) {
            before.forEach((series, value) -> {
                // An exported histogram also changes buckets that exist only in the stored total.
                String count = series.replaceFirst("_bucket(.*),le=\"[^\"]*\"", "_count$1");
                if (!series.startsWith("push_") && !changed.contains(series) && !changed.contains(count)) {
                    assertThat(after.get(series)).as("untouched %s", series).isEqualTo(value);
                }
            });
        }

        private static String aggregatedSeriesName(String series, Aggregation rule) {
            String total = series.replace("env=\"\",", "");
            total = rule.droppedLabels().contains("env") ? total.replace("env=\"x\",", "") : total;
            return rule.droppedLabels().contains("instance") ? total.replaceFirst("\"h\\d\"", "\"\"") : total;
        }
    }

    private static Batch withPeriodicSmallQuota(Batch batch) {
        return new Batch(
                batch.index(),
                batch.proposedAtNanos(),
                batch.commands(),
                batch.format(),
                batch.trashBytesMax(),
                batch.index() % 40 < 3 ? new TableQuota(3000, 500, 2) : TableQuota.UNLIMITED,
                batch.origins());
    }
}
