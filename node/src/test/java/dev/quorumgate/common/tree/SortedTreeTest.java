package dev.quorumgate.common.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the tree behaves as a sorted map whose old versions never change, by comparing it with a {@link TreeMap}
 * under random writes.
 */
class SortedTreeTest {
    static IntStream seeds() {
        return IntStream.range(0, 200);
    }

    @Test
    void leavesMapOnlyChangedValues() {
        Random random = new Random(1);
        SortedTree<Integer, String> tree = SortedTree.empty(Comparator.naturalOrder());
        for (int step = 0; step < 2000; step++) {
            int key = random.nextInt(500);
            // Removals would merge leaves, which starts over.
            tree = tree.with(key, "v" + step);
            assertThat(mapAndListEvaluated(tree, 0)).containsExactly("v" + step);
        }
        assertThat(mapAndListEvaluated(
                        tree.without(Objects.requireNonNull(tree.firstKey())).filter(key -> key % 3 > 0), 0))
                .isEmpty();
        assertThat(mapAndListEvaluated(tree, 1)).hasSize(tree.size());
    }

    private static List<String> mapAndListEvaluated(SortedTree<Integer, String> tree, long version) {
        List<String> evaluated = new ArrayList<>();
        for (Leaf<Integer, String> leaf : tree) {
            List<String> results = leaf.mapValues(String.class, version, value -> {
                evaluated.add(value);
                return value + "!";
            });
            assertThat(IntStream.range(0, leaf.size())
                            .mapToObj(i -> leaf.value(i) + "!")
                            .toList())
                    .isEqualTo(results);
        }
        return evaluated;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void behavesLikeATreeMap(int seed) {
        Random random = new Random(seed);
        int keys = 1 + random.nextInt(seed % 10 == 0 ? 20_000 : 400);
        int bias = 1 + random.nextInt(3);
        TreeMap<Integer, String> expected = new TreeMap<>();
        SortedTree<Integer, String> tree = SortedTree.empty(Comparator.naturalOrder());
        List<SortedTree<Integer, String>> versions = new ArrayList<>();
        List<TreeMap<Integer, String>> expectedVersions = new ArrayList<>();

        for (int step = 0; step < keys * 3; step++) {
            int key = random.nextInt(keys);
            // Alternate insert-heavy and removal-heavy phases, so that nodes split and merge.
            boolean insert = random.nextInt(4) >= (step / keys % 2 == 0 ? 1 : bias);
            if (insert) {
                expected.put(key, "v" + step);
                tree = tree.with(key, "v" + step);
            } else {
                expected.remove(key);
                tree = tree.without(key);
            }
            if (random.nextInt(keys) == 0) {
                versions.add(tree);
                expectedVersions.add(new TreeMap<>(expected));
            }
        }

        assertThat(contentOf(tree)).isEqualTo(expected);
        assertThat(tree.size()).isEqualTo(expected.size());
        int from = random.nextInt(keys);
        int to = from + random.nextInt(keys);
        assertThat(contentOf(tree.range(from, key -> key >= from && key < to))).isEqualTo(expected.subMap(from, to));
        assertThat(tree.firstKey()).isEqualTo(expected.isEmpty() ? null : expected.firstKey());
        for (int key = -1; key <= keys; key++) {
            assertThat(tree.get(key)).isEqualTo(expected.get(key));
            assertThat(tree.ceilingKey(key)).isEqualTo(expected.ceilingKey(key));
            assertThat(tree.lowerKey(key)).isEqualTo(expected.lowerKey(key));
        }
        for (int i = 0; i < versions.size(); i++) {
            assertThat(contentOf(versions.get(i))).as("version %d", i).isEqualTo(expectedVersions.get(i));
            TreeMap<Integer, String> updated = new TreeMap<>(expectedVersions.get(i));
            tree.visitDifferences(versions.get(i), (key, before, after) -> {
                assertThat(updated.get(key)).isEqualTo(before).isNotEqualTo(after);
                if (after == null) {
                    updated.remove(key);
                } else {
                    updated.put(key, after);
                }
            });
            assertThat(updated).as("version %d, updated", i).isEqualTo(expected);
        }
    }

    @Test
    void looksUpValuesForKeysOfAnotherTree() {
        Random random = new Random(1);
        SortedTree<String, Integer> fullTree = SortedTree.empty(Comparator.naturalOrder());
        SortedTree<String, Integer> subset = fullTree;
        for (int i = 0; i < 3000; i++) {
            String key = "k" + i;
            fullTree = fullTree.with(key, i);
            if (random.nextInt(3) == 0) {
                subset = subset.with(random.nextBoolean() ? key : "k" + i, i); // the same instance, or an equal one
            }
        }

        for (Leaf<String, Integer> leaf : subset) {
            assertThat(fullTree.valuesFor(leaf))
                    .isEqualTo(IntStream.range(0, leaf.size())
                            .mapToObj(leaf::value)
                            .toList());
        }
        Leaf<String, Integer> first = subset.iterator().next();
        SortedTree<String, Integer> incomplete = fullTree.without(first.key(1));
        assertThatThrownBy(() -> incomplete.valuesFor(first)).hasMessage("the tree does not hold " + first.key(1));
    }

    @Test
    void stalePositionHintDoesNotAffectLookupOrUpdate() {
        Random random = new Random(3);
        SortedTree<Integer, Integer> tree = SortedTree.empty(Comparator.naturalOrder());
        SortedTree<Integer, Integer> older = tree;
        for (int step = 0; step < 20_000; step++) {
            int key = random.nextInt(4000);
            TreePath<Integer, Integer> slot = tree.findPathNear(key, older.findPath(key - random.nextInt(3)));
            assertThat(slot.value()).isEqualTo(tree.get(key));
            SortedTree<Integer, Integer> next = slot.withValue(step);
            assertThat(next.get(key)).isEqualTo(step);
            assertThat(next.size()).isEqualTo(tree.with(key, step).size());
            older = random.nextInt(200) == 0 ? tree : older;
            tree = next;
        }
    }

    @Test
    void diffSkipsUnchangedSubtrees() {
        AtomicInteger comparisons = new AtomicInteger();
        SortedTree<Integer, String> before = SortedTree.empty((a, b) -> {
            comparisons.incrementAndGet();
            return Integer.compare(a, b);
        });
        for (int key = 0; key < 100_000; key++) {
            before = before.with(key, "");
        }
        SortedTree<Integer, String> after =
                before.with(500, "new").without(77_777).with(200_000, "added");
        comparisons.set(0);
        List<String> differences = new ArrayList<>();

        after.visitDifferences(
                before, (key, oldValue, newValue) -> differences.add(key + " " + oldValue + " " + newValue));

        assertThat(differences).containsExactly("500  new", "77777  null", "200000 null added");
        assertThat(comparisons.get()).isLessThan(1_000);
    }

    @Test
    void fillsLeavesWhenKeysArriveInOrder() {
        SortedTree<Integer, String> tree = SortedTree.empty(Comparator.naturalOrder());
        for (int key = 0; key < 100 * Leaf.SIZE_MAX; key++) {
            tree = tree.with(key, "");
        }

        assertThat(leavesOf(tree)).hasSize(100);
    }

    @Test
    void mergesSparseLeaves() {
        SortedTree<Integer, String> tree = SortedTree.empty(Comparator.naturalOrder());
        for (int key = 0; key < 1000 * Leaf.SIZE_MAX; key++) {
            tree = tree.with(key, "");
        }
        for (int key = 0; key < 1000 * Leaf.SIZE_MAX; key++) {
            if (key % Leaf.SIZE_MAX != 0) {
                tree = tree.without(key);
            }
        }

        assertThat(tree.size()).isEqualTo(1000);
        assertThat(leavesOf(tree)).hasSizeLessThan(100);
    }

    @Test
    void keepsDerivedValuesOfUnchangedLeaves() {
        SortedTree<Integer, String> tree = SortedTree.empty(Comparator.naturalOrder());
        for (int key = 0; key < 10 * Leaf.SIZE_MAX; key++) {
            tree = tree.with(key, "");
        }
        AtomicInteger computed = new AtomicInteger();
        deriveLeafSizes(tree, computed);
        computed.set(0);

        deriveLeafSizes(tree.with(0, "new").without(1), computed);

        assertThat(computed).hasValue(1);
    }

    @Test
    void removingAnAbsentKeyReturnsTheSameTree() {
        SortedTree<Integer, String> tree =
                SortedTree.<Integer, String>empty(Comparator.naturalOrder()).with(1, "a");

        assertThat(tree.without(2)).isSameAs(tree);
        assertThat(tree.without(1).isEmpty()).isTrue();
    }

    private static void deriveLeafSizes(SortedTree<Integer, String> tree, AtomicInteger computed) {
        for (Leaf<Integer, String> leaf : tree) {
            Integer size = leaf.computeIfAbsent(Integer.class, each -> {
                computed.incrementAndGet();
                return each.size();
            });
            assertThat(size).isEqualTo(leaf.size());
        }
    }

    private static List<Leaf<Integer, String>> leavesOf(SortedTree<Integer, String> tree) {
        List<Leaf<Integer, String>> leaves = new ArrayList<>();
        tree.forEach(leaves::add);
        return leaves;
    }

    private static Map<Integer, String> contentOf(SortedTree<Integer, String> tree) {
        TreeMap<Integer, String> content = new TreeMap<>();
        List<Integer> order = new ArrayList<>();
        tree.forEachEntry((key, value) -> {
            content.put(key, value);
            order.add(key);
        });
        assertThat(order).isSorted().hasSize(content.size());
        return content;
    }

    @Test
    void leafCachesOneDerivedValuePerType() {
        Leaf<Integer, Integer> leaf = Leaf.of(1, 2);
        leaf.computeIfAbsent(String.class, any -> "first");
        leaf.computeIfAbsent(Integer.class, any -> 1);

        assertThat(leaf.computeIfAbsent(String.class, any -> "second")).isEqualTo("first");
    }

    @Test
    void filterReusesFullyMatchingLeaves() {
        SortedTree<Integer, Integer> tree = SortedTree.empty(Comparator.naturalOrder());
        for (int i = 0; i < 10_000; i++) {
            tree = tree.with(i, i);
        }
        Predicate<Integer> isKept = key -> key < 100 || (key > 5000 && key % 97 == 0);

        SortedTree<Integer, Integer> filtered = tree.filter(isKept);

        assertThat(IntStream.range(0, 10_000)).allMatch(key -> (filtered.get(key) != null) == isKept.test(key));
        assertThat(filtered.size()).isEqualTo(152);
        assertThat(filtered.iterator().next()).isSameAs(tree.iterator().next());
    }
}
