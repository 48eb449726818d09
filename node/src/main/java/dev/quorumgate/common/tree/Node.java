package dev.quorumgate.common.tree;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A subtree. Immutable, never empty. All leaves of a tree have the same depth. */
abstract sealed class Node<K, V> permits Leaf, Branch {
    /** Returns the number of entries below this node. */
    abstract int size();

    abstract K firstKey();

    /** Returns whether this node has so few entries that its parent should join it with a neighbour. */
    abstract boolean isSparse();

    /** Returns this node joined with its right neighbour of the same kind; null if the result would be too large. */
    abstract @Nullable Node<K, V> joinedWith(Node<K, V> next);

    /** Returns the entries with these keys: this instance if that is all of them, and null if there are none. */
    abstract @Nullable Node<K, V> filter(Predicate<? super K> isKept);

    /** A subtree after an insertion: one node, or two if it was split. */
    record Grown<K, V>(Node<K, V> left, @Nullable Node<K, V> right) {
        static <K, V> Grown<K, V> one(Node<K, V> node) {
            return new Grown<>(node, null);
        }

        static <K, V> Grown<K, V> two(Node<K, V> left, Node<K, V> right) {
            return new Grown<>(left, right);
        }
    }
}
