package dev.quorumgate.state.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.apply.TestPushes;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the search for grouping label name sets contained in a series' label names is complete and cheap. */
class LabelNameSetsTest {
    private static final SortedTree<GroupingKey, Boolean> NO_GROUPS = SortedTree.empty(Comparator.naturalOrder());

    static IntStream seeds() {
        return IntStream.range(0, 300);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void findsExactlyTheSubsetsOfSeriesLabelNames(int seed) {
        Random random = new Random(seed);
        LabelNameSets sets = LabelNameSets.EMPTY;
        Set<GroupingKey> keys = new HashSet<>();
        for (int i = random.nextInt(200); i >= 0; i--) {
            GroupingKey key = randomKey(random, 1 + random.nextInt(9));
            keys.add(key);
            sets = sets.with(key, NO_GROUPS);
        }
        GroupingKey excludedKey = randomKey(random, 5);
        GroupingKey series = randomKey(random, 1 + random.nextInt(30));

        List<LabelNameSets.Subset> found =
                sets.findSubsets(series.labelNames(), excludedKey.labelNames(), WorkBudget.unlimited());

        // All values are equal, so a key represents its set of names.
        assertThat(found.stream().map(each -> each.toGroupingKey(series.labels())))
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(keys.stream()
                        .filter(key -> series.labels().containsAll(key.labels()))
                        .filter(key -> !key.labelNames().equals(excludedKey.labelNames()))
                        .toList());
    }

    @Test
    void tracksJobsWithMixedGroupingLabelNames() {
        Random random = new Random(1);
        LabelNameSets sets = LabelNameSets.EMPTY;
        SortedTree<GroupingKey, Boolean> keys = NO_GROUPS;
        for (int i = 0; i < 3000; i++) {
            String job = "j" + random.nextInt(5);
            GroupingKey key = random.nextInt(5) == 0
                    ? TestPushes.key(job)
                    : TestPushes.key(job, random.nextBoolean() ? "a" : "b", "v" + random.nextInt(2));
            SortedTree<GroupingKey, Boolean> others = keys.without(key);
            sets = keys.get(key) == null ? sets.with(key, others) : sets.without(key, others);
            keys = keys.get(key) == null ? keys.with(key, true) : others;

            Set<List<String>> names = new HashSet<>();
            keys.filter(each -> each.job().equals(job)).forEachEntry((each, any) -> names.add(each.labelNames()));
            assertThat(sets.hasMixedLabelNames(job)).isEqualTo(names.size() > 1);
        }
    }

    /** Guards against a linear scan, which could examine 100,000 unrelated label name sets for every series. */
    @Test
    void searchSkipsUnrelatedLabelNameSets() {
        LabelNameSets sets = LabelNameSets.EMPTY;
        for (int i = 0; i < 5000; i++) {
            sets = sets.with(TestPushes.key("j", "g" + i, ""), NO_GROUPS)
                    .with(TestPushes.key("j", "other", "", "z" + i, ""), NO_GROUPS);
        }
        List<String> names = TestPushes.key(
                        "j",
                        IntStream.range(0, 30)
                                .boxed()
                                .flatMap(i -> Stream.of("n" + i, ""))
                                .toArray(String[]::new))
                .labelNames();
        WorkBudget budget = WorkBudget.unlimited();

        assertThat(sets.findSubsets(names, List.of(), budget)).isEmpty();
        assertThat(budget.unitsSpent()).isLessThan(1000);
    }

    @Test
    void searchStopsWhenWorkBudgetIsExceeded() {
        LabelNameSets sets = LabelNameSets.EMPTY;
        Map<String, String> labels = new TreeMap<>(Map.of("job", "j"));
        for (int i = 0; i < 1000; i++) {
            sets = sets.with(TestPushes.key("j", "g" + i, ""), NO_GROUPS);
            labels.put("g" + i, "");
        }
        WorkBudget budget = new WorkBudget(500);

        assertThat(sets.findSubsets(GroupingKey.of(labels).labelNames(), List.of(), budget))
                .hasSizeLessThan(100);
        assertThat(budget.isExceeded()).isTrue();
    }

    private static GroupingKey randomKey(Random random, int labelCount) {
        Set<Label> chosen = new HashSet<>(Set.of(new Label(GroupingKey.JOB, "v")));
        while (chosen.size() < labelCount) {
            chosen.add(new Label(Character.toString('a' + random.nextInt(15)).repeat(1 + random.nextInt(2)), "v"));
        }
        return GroupingKey.of(chosen);
    }
}
