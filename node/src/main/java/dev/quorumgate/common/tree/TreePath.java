package dev.quorumgate.common.tree;

import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The path to a key, or to its insertion point, in one version of a {@link SortedTree}. Reads and writes through the
 * path need no further key comparisons. Intended to be short-lived.
 */
public final class TreePath<K, V> {
    private final Comparator<? super K> order;
    private final @Nullable Node<K, V> root;
    private final K key;

    /** The index of the selected child in each branch, from the root down. Shared between paths, and never modified. */
    private final int[] childIndexes;

    private final @Nullable Leaf<K, V> leaf;
    /** The position in the leaf, as returned by {@link Leaf#binarySearch}. */
    private final int position;

    private TreePath(
            Comparator<? super K> order,
            @Nullable Node<K, V> root,
            K key,
            int[] childIndexes,
            @Nullable Leaf<K, V> leaf,
            int position) {
        this.order = order;
        this.root = root;
        this.key = key;
        this.childIndexes = childIndexes;
        this.leaf = leaf;
        this.position = position;
    }

    /** Searches for the key from the root. */
    static <K, V> TreePath<K, V> search(Comparator<? super K> order, @Nullable Node<K, V> root, K key) {
        int[] childIndexes = {};
        Node<K, V> node = root;
        for (int level = 0; node instanceof Branch<K, V> branch; level++) {
            childIndexes = Arrays.copyOf(childIndexes, level + 1);
            childIndexes[level] = branch.findChildIndex(key, order);
            node = branch.child(childIndexes[level]);
        }
        Leaf<K, V> leaf = (Leaf<K, V>) node;
        return new TreePath<>(order, root, key, childIndexes, leaf, leaf == null ? -1 : leaf.binarySearch(key, order));
    }

    /**
     * Returns the path to {@code key}. Tries the position of {@code hint} and the next position before searching from
     * the root.
     */
    static <K, V> TreePath<K, V> searchNear(
            TreePath<K, ?> hint, Comparator<? super K> order, @Nullable Node<K, V> root, K key) {
        Node<K, V> node = root;
        for (int child : hint.childIndexes) {
            node = node instanceof Branch<K, V> branch && child < branch.childCount() ? branch.child(child) : null;
        }
        if (node instanceof Leaf<K, V> leaf && hint.position >= 0) {
            for (int index = hint.position; index <= hint.position + 1 && index < leaf.size(); index++) {
                if (key.equals(leaf.key(index))) {
                    return new TreePath<>(order, root, key, hint.childIndexes, leaf, index);
                }
            }
        }
        return search(order, root, key);
    }

    /** Returns the value of this path's key, or null if the key is absent. */
    public @Nullable V value() {
        return leaf == null || position < 0 ? null : leaf.value(position);
    }

    /** Returns the leaf that contains or would contain the key, or null if the tree is empty. */
    public @Nullable Leaf<K, V> leaf() {
        return leaf;
    }

    /** Returns the key's position in its {@link #leaf}, or a negative number if the key is absent. */
    public int position() {
        return position;
    }

    /** Returns a copy of the tree that maps this path's key to {@code value}. */
    public SortedTree<K, V> withValue(V value) {
        if (root == null) {
            return new SortedTree<>(order, Leaf.of(key, value));
        }
        if (position >= 0) {
            return new SortedTree<>(order, replaceValue(root, 0, value));
        }
        Node.InsertResult<K, V> insertion = insertEntry(root, 0, value);
        Node<K, V> right = insertion.right();
        return new SortedTree<>(order, right == null ? insertion.left() : Branch.of(insertion.left(), right));
    }

    /** Returns a copy of the tree without this path's key, which must be present. */
    SortedTree<K, V> withoutKey() {
        if (root == null || position < 0) {
            throw new IllegalStateException("the tree does not hold " + key);
        }
        Node<K, V> reduced = removeEntry(root, 0);
        while (reduced instanceof Branch<K, V> branch && branch.childCount() == 1) {
            reduced = branch.child(0);
        }
        return new SortedTree<>(order, reduced);
    }

    private Node<K, V> replaceValue(Node<K, V> node, int level, V value) {
        return node instanceof Branch<K, V> branch
                ? branch.withChildValues(
                        childIndexes[level], replaceValue(branch.child(childIndexes[level]), level + 1, value))
                : ((Leaf<K, V>) node).withValue(position, value);
    }

    private Node.InsertResult<K, V> insertEntry(Node<K, V> node, int level, V value) {
        return node instanceof Branch<K, V> branch
                ? branch.withGrownChild(
                        childIndexes[level], insertEntry(branch.child(childIndexes[level]), level + 1, value))
                : ((Leaf<K, V>) node).insert(-position - 1, key, value);
    }

    private @Nullable Node<K, V> removeEntry(Node<K, V> node, int level) {
        return node instanceof Branch<K, V> branch
                ? branch.withReducedChild(
                        childIndexes[level], removeEntry(branch.child(childIndexes[level]), level + 1))
                : ((Leaf<K, V>) node).remove(position);
    }
}
