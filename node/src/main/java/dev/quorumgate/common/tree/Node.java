package dev.quorumgate.common.tree;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link SortedTree}, together with its subtree. Immutable and never empty. All leaves of a tree have the
 * same depth.
 */
abstract sealed class Node<K, V> permits Leaf, Branch {
    /** Returns the number of entries below this node. */
    abstract int size();

    abstract K firstKey();

    /** Returns whether this node has so few entries that its parent should merge it with a sibling. */
    abstract boolean isSparse();

    /**
     * Returns this node merged with its right sibling, which must have the same type, or null if the result would be
     * too large.
     */
    abstract @Nullable Node<K, V> tryMerge(Node<K, V> next);

    /**
     * Returns a subtree with only the entries whose keys match the predicate. Returns this node if all keys match, and
     * null if none match.
     */
    abstract @Nullable Node<K, V> filter(Predicate<? super K> isKept);

    /** The result of inserting into a subtree: one node, or two nodes if the subtree was split. */
    record InsertResult<K, V>(Node<K, V> left, @Nullable Node<K, V> right) {
        static <K, V> InsertResult<K, V> of(Node<K, V> node) {
            return new InsertResult<>(node, null);
        }

        static <K, V> InsertResult<K, V> ofSplit(Node<K, V> left, Node<K, V> right) {
            return new InsertResult<>(left, right);
        }
    }
}
