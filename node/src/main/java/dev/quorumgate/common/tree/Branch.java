package dev.quorumgate.common.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An inner node of a {@link SortedTree}. Holds adjacent subtrees of equal depth, and the first key of each subtree. */
final class Branch<K, V> extends Node<K, V> {
    static final int CHILDREN_MAX = 32;

    private final Object[] firstKeys;
    private final Object[] children;
    private final int size;

    private Branch(Object[] firstKeys, Object[] children, int size) {
        this.firstKeys = firstKeys;
        this.children = children;
        this.size = size;
    }

    private static <K, V> Branch<K, V> counted(Object[] firstKeys, Object[] children) {
        int entries = 0;
        for (Object child : children) {
            entries += ((Node<?, ?>) child).size();
        }
        return new Branch<>(firstKeys, children, entries);
    }

    static <K, V> Branch<K, V> of(Node<K, V> left, Node<K, V> right) {
        return counted(new Object[] {left.firstKey(), right.firstKey()}, new Object[] {left, right});
    }

    static <K, V> Branch<K, V> of(List<Node<K, V>> children) {
        return counted(children.stream().map(Node::firstKey).toArray(), children.toArray());
    }

    int childCount() {
        return children.length;
    }

    @SuppressWarnings("unchecked") // only nodes of this type are ever stored
    Node<K, V> child(int position) {
        return (Node<K, V>) children[position];
    }

    @Override
    int size() {
        return size;
    }

    @Override
    @SuppressWarnings("unchecked") // only keys of type K are ever stored
    K firstKey() {
        return (K) firstKeys[0];
    }

    /**
     * Returns a copy of this branch in which the result of an insertion replaces the child at {@code position}. Splits
     * the copy if it overflows.
     */
    Grown<K, V> withChild(int position, Grown<K, V> grown) {
        Branch<K, V> updated = replacing(position, grown.left());
        Node<K, V> right = grown.right();
        return right == null ? Grown.one(updated) : updated.inserting(position + 1, right);
    }

    /**
     * Returns a copy of this branch in which the result of a removal replaces the child at {@code position}, or null if
     * no entries remain.
     */
    @Nullable
    Node<K, V> withReducedChild(int position, @Nullable Node<K, V> reduced) {
        if (reduced == null) {
            return children.length == 1 ? null : removing(position);
        }
        return replacing(position, reduced).mended(position);
    }

    @Override
    boolean isSparse() {
        return children.length < CHILDREN_MAX / 4;
    }

    @Override
    @Nullable
    Node<K, V> joinedWith(Node<K, V> next) {
        Branch<K, V> other = (Branch<K, V>) next;
        if (children.length + other.children.length > CHILDREN_MAX * 3 / 4) {
            return null;
        }
        return new Branch<>(
                ArrayEdits.concat(firstKeys, other.firstKeys),
                ArrayEdits.concat(children, other.children),
                size + other.size);
    }

    @Override
    @Nullable
    Node<K, V> filter(Predicate<? super K> isKept) {
        List<Node<K, V>> kept = new ArrayList<>();
        for (int i = 0; i < children.length; i++) {
            Node<K, V> child = child(i).filter(isKept);
            if (child != null) {
                kept.add(child);
            }
        }
        if (kept.isEmpty()) {
            return null;
        }
        Branch<K, V> rest = of(kept);
        return rest.size == size ? this : rest;
    }

    /** Merges the child at {@code position} with a sibling if the child is sparse and both fit into one node. */
    private Branch<K, V> mended(int position) {
        if (!child(position).isSparse()) {
            return this;
        }
        for (int left : new int[] {position - 1, position}) {
            if (left >= 0 && left + 1 < children.length) {
                Node<K, V> joined = child(left).joinedWith(child(left + 1));
                if (joined != null) {
                    return removing(left + 1).replacing(left, joined);
                }
            }
        }
        return this;
    }

    /**
     * Returns a copy of this branch with the child at {@code position} replaced. The new child must have the same keys
     * as the old child.
     */
    Branch<K, V> withValues(int position, Node<K, V> child) {
        return new Branch<>(firstKeys, ArrayEdits.replace(children, position, child), size);
    }

    private Branch<K, V> replacing(int position, Node<K, V> child) {
        Object firstKey = Objects.requireNonNull(child.firstKey());
        Object[] newKeys =
                firstKeys[position] == firstKey ? firstKeys : ArrayEdits.replace(firstKeys, position, firstKey);
        return new Branch<>(
                newKeys,
                ArrayEdits.replace(children, position, child),
                size - child(position).size() + child.size());
    }

    private Branch<K, V> removing(int position) {
        return new Branch<>(
                ArrayEdits.remove(firstKeys, position),
                ArrayEdits.remove(children, position),
                size - child(position).size());
    }

    private Grown<K, V> inserting(int position, Node<K, V> child) {
        Object[] keys = ArrayEdits.insert(firstKeys, position, Objects.requireNonNull(child.firstKey()));
        Object[] nodes = ArrayEdits.insert(children, position, child);
        if (nodes.length <= CHILDREN_MAX) {
            return Grown.one(new Branch<>(keys, nodes, size + child.size()));
        }
        // As in a leaf, splitting at the end keeps nodes full when keys are inserted in ascending order.
        int cut = position == nodes.length - 1 ? nodes.length - 1 : nodes.length / 2;
        return Grown.two(
                counted(Arrays.copyOfRange(keys, 0, cut), Arrays.copyOfRange(nodes, 0, cut)),
                counted(Arrays.copyOfRange(keys, cut, keys.length), Arrays.copyOfRange(nodes, cut, nodes.length)));
    }

    /**
     * Returns the index of the last child whose first key is less than or equal to {@code key}, or 0 if there is no
     * such child.
     */
    @SuppressWarnings("unchecked") // only keys of type K are ever stored
    int childFor(K key, Comparator<? super K> order) {
        int low = 1;
        int high = firstKeys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (order.compare((K) firstKeys[middle], key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low - 1;
    }
}
