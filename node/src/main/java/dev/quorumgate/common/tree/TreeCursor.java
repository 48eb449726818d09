package dev.quorumgate.common.tree;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Looks up keys in a {@link SortedTree}, optimized for sequential access. Keys may come in any order, but the current
 * key and the next key in its leaf need no search. Not thread-safe.
 */
public final class TreeCursor<K, V> {
    private final SortedTree<K, V> tree;
    private @Nullable Leaf<K, V> leaf;
    private int position;

    public TreeCursor(SortedTree<K, V> tree) {
        this.tree = tree;
    }

    /** Moves the cursor to {@code key} and returns its value. If the key is absent, returns null without moving. */
    public @Nullable V seek(K key) {
        for (int i = position; leaf != null && i < Math.min(position + 2, leaf.size()); i++) {
            if (leaf.key(i).equals(key)) {
                position = i;
                return leaf.value(i);
            }
        }
        TreePath<K, V> path = tree.findPath(key);
        if (path.value() != null) {
            leaf = path.leaf();
            position = path.position();
        }
        return path.value();
    }

    /**
     * Returns the list element that corresponds to the cursor's current entry.
     *
     * @param listForLeaf maps a leaf to a list with one element per leaf entry
     */
    public <T> T elementAtCursor(Function<Leaf<K, V>, List<T>> listForLeaf) {
        return listForLeaf.apply(Objects.requireNonNull(leaf)).get(position);
    }
}
