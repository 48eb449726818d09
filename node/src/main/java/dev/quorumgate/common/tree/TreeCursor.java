package dev.quorumgate.common.tree;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up keys in any order. The key that was found last and the one after it need no search. For one thread. */
public final class TreeCursor<K, V> {
    private final SortedTree<K, V> tree;
    private @Nullable Leaf<K, V> leaf;
    private int position;

    public TreeCursor(SortedTree<K, V> tree) {
        this.tree = tree;
    }

    /** Moves to a key and returns its value. It returns null and stays if the tree lacks the key. */
    public @Nullable V seek(K key) {
        for (int i = position; leaf != null && i < Math.min(position + 2, leaf.size()); i++) {
            if (leaf.key(i).equals(key)) {
                position = i;
                return leaf.value(i);
            }
        }
        TreePath<K, V> slot = tree.slot(key);
        if (slot.value() != null) {
            leaf = slot.leaf();
            position = slot.position();
        }
        return slot.value();
    }

    /** Returns the element for the key that was found last, from a list with one for each position in its leaf. */
    public <T> T in(Function<Leaf<K, V>, List<T>> list) {
        return list.apply(Objects.requireNonNull(leaf)).get(position);
    }
}
