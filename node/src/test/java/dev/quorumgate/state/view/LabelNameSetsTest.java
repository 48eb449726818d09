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
    void findsExactlyTheContainedElements(int seed) {
        Random random = new Random(seed);
        LabelNameSets sets = LabelNameSets.EMPTY;
        Set<GroupingKey> keys = new HashSet<>();
        for (int i = random.nextInt(200); i >= 0; i--) {
            GroupingKey key = key(random, 1 + random.nextInt(9));
            keys.add(key);
            sets = sets.with(key, NO_GROUPS);
        }
        GroupingKey own = key(random, 5);
        GroupingKey series = key(random, 1 + random.nextInt(30));

        List<LabelNameSets.Contained> found = sets.containedIn(series.names(), own.names(), WorkBudget.unlimited());

        // All values are equal, so a key represents its set of names.
        assertThat(found.stream().map(each -> each.keyFrom(series.labels())))
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(keys.stream()
                        .filter(key -> series.labels().containsAll(key.labels()))
                        .filter(key -> !key.names().equals(own.names()))
                        .toList());
    }

    @Test
    void knowsTheJobsWhoseKeysDifferInTheirNames() {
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
            keys.filter(each -> each.job().equals(job)).forEachEntry((each, any) -> names.add(each.names()));
            assertThat(sets.areMixedIn(job)).isEqualTo(names.size() > 1);
        }
    }

    /** Guards against a linear scan, which could examine 100,000 unrelated label name sets for every series. */
    @Test
    void readsOnlyTheMatchingGroups() {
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
                .names();
        WorkBudget effort = WorkBudget.unlimited();

        assertThat(sets.containedIn(names, List.of(), effort)).isEmpty();
        assertThat(effort.spent()).isLessThan(1000);
    }

    @Test
    void stopsAtItsLimit() {
        LabelNameSets sets = LabelNameSets.EMPTY;
        Map<String, String> all = new TreeMap<>(Map.of("job", "j"));
        for (int i = 0; i < 1000; i++) {
            sets = sets.with(TestPushes.key("j", "g" + i, ""), NO_GROUPS);
            all.put("g" + i, "");
        }
        WorkBudget effort = new WorkBudget(500);

        assertThat(sets.containedIn(GroupingKey.of(all).names(), List.of(), effort))
                .hasSizeLessThan(100);
        assertThat(effort.isExceeded()).isTrue();
    }

    private static GroupingKey key(Random random, int labels) {
        Set<Label> chosen = new HashSet<>(Set.of(new Label(GroupingKey.JOB, "v")));
        while (chosen.size() < labels) {
            chosen.add(new Label(Character.toString('a' + random.nextInt(15)).repeat(1 + random.nextInt(2)), "v"));
        }
        return GroupingKey.of(chosen);
    }
}
