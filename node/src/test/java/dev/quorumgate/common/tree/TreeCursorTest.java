package dev.quorumgate.common.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TreeCursorTest {
    @Test
    void seekMatchesTreeLookupInAnyKeyOrder() {
        Random random = new Random(1);
        SortedTree<Integer, String> tree = SortedTree.empty(Comparator.<Integer>naturalOrder());
        for (int key : random.ints(1000, 0, 1000).toArray()) {
            tree = tree.with(key, "v" + key);
        }
        TreeCursor<Integer, String> cursor = new TreeCursor<>(tree);

        int key = 0;
        for (int step : random.ints(10_000, -1, 4).toArray()) {
            key = (key + step) % 1010;
            assertThat(cursor.seek(key)).isEqualTo(tree.get(key));
            if (tree.get(key) != null) {
                int found = cursor.elementAtCursor(leaf ->
                        IntStream.range(0, leaf.size()).mapToObj(leaf::key).toList());
                assertThat(found).isEqualTo(key);
            }
        }
    }
}
