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

    private static <K, V> Branch<K, V> fromArrays(Object[] firstKeys, Object[] children) {
        int entryCount = 0;
        for (Object child : children) {
            entryCount += ((Node<?, ?>) child).size();
        }
        return new Branch<>(firstKeys, children, entryCount);
    }

    static <K, V> Branch<K, V> of(Node<K, V> left, Node<K, V> right) {
        return fromArrays(new Object[] {left.firstKey(), right.firstKey()}, new Object[] {left, right});
    }

    static <K, V> Branch<K, V> of(List<Node<K, V>> children) {
        return fromArrays(children.stream().map(Node::firstKey).toArray(), children.toArray());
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
    InsertResult<K, V> withGrownChild(int position, InsertResult<K, V> insertion) {
        Branch<K, V> updated = replaceChild(position, insertion.left());
        Node<K, V> right = insertion.right();
        return right == null ? InsertResult.of(updated) : updated.insertChild(position + 1, right);
    }

    /**
     * Returns a copy of this branch in which the result of a removal replaces the child at {@code position}, or null if
     * no entries remain.
     */
    @Nullable
    Node<K, V> withReducedChild(int position, @Nullable Node<K, V> reduced) {
        if (reduced == null) {
            return children.length == 1 ? null : removeChild(position);
        }
        return replaceChild(position, reduced).mergeChildIfSparse(position);
    }

    @Override
    boolean isSparse() {
        return children.length < CHILDREN_MAX / 4;
    }

    @Override
    @Nullable
    Node<K, V> tryMerge(Node<K, V> next) {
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
        Branch<K, V> filtered = of(kept);
        return filtered.size == size ? this : filtered;
    }

    /** Merges the child at {@code position} with a sibling if the child is sparse and both fit into one node. */
    private Branch<K, V> mergeChildIfSparse(int position) {
        if (!child(position).isSparse()) {
            return this;
        }
        for (int left : new int[] {position - 1, position}) {
            if (left >= 0 && left + 1 < children.length) {
                Node<K, V> merged = child(left).tryMerge(child(left + 1));
                if (merged != null) {
                    return removeChild(left + 1).replaceChild(left, merged);
                }
            }
        }
        return this;
    }

    /**
     * Returns a copy of this branch with the child at {@code position} replaced. The new child must have the same keys
     * as the old child.
     */
    Branch<K, V> withChildValues(int position, Node<K, V> child) {
        return new Branch<>(firstKeys, ArrayEdits.replace(children, position, child), size);
    }

    private Branch<K, V> replaceChild(int position, Node<K, V> child) {
        Object firstKey = Objects.requireNonNull(child.firstKey());
        Object[] newKeys =
                firstKeys[position] == firstKey ? firstKeys : ArrayEdits.replace(firstKeys, position, firstKey);
        return new Branch<>(
                newKeys,
                ArrayEdits.replace(children, position, child),
                size - child(position).size() + child.size());
    }

    private Branch<K, V> removeChild(int position) {
        return new Branch<>(
                ArrayEdits.remove(firstKeys, position),
                ArrayEdits.remove(children, position),
                size - child(position).size());
    }

    private InsertResult<K, V> insertChild(int position, Node<K, V> child) {
        Object[] keys = ArrayEdits.insert(firstKeys, position, Objects.requireNonNull(child.firstKey()));
        Object[] nodes = ArrayEdits.insert(children, position, child);
        if (nodes.length <= CHILDREN_MAX) {
            return InsertResult.of(new Branch<>(keys, nodes, size + child.size()));
        }
        // As in a leaf, splitting at the end keeps nodes full when keys are inserted in ascending order.
        int splitIndex = position == nodes.length - 1 ? nodes.length - 1 : nodes.length / 2;
        return InsertResult.ofSplit(
                fromArrays(Arrays.copyOfRange(keys, 0, splitIndex), Arrays.copyOfRange(nodes, 0, splitIndex)),
                fromArrays(
                        Arrays.copyOfRange(keys, splitIndex, keys.length),
                        Arrays.copyOfRange(nodes, splitIndex, nodes.length)));
    }

    /**
     * Returns the index of the last child whose first key is less than or equal to {@code key}, or 0 if there is no
     * such child.
     */
    @SuppressWarnings("unchecked") // only keys of type K are ever stored
    int findChildIndex(K key, Comparator<? super K> order) {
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
