package dev.quorumgate.common.tree;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A place in a tree: before a subtree that has not been entered, or at an entry of a leaf. Moves in the order of keys. */
final class TreeWalker<K, V> {
    /** Subtrees that are still ahead, with the next one on top. */
    private final Deque<Node<K, V>> ahead = new ArrayDeque<>();

    /** The position in the leaf on top; 0 if the top is a branch. */
    private int position;

    TreeWalker(@Nullable Node<K, V> root) {
        if (root != null) {
            ahead.push(root);
        }
    }

    /** Returns the subtree at this place; null at the end. */
    @Nullable
    Node<K, V> node() {
        return ahead.peek();
    }

    /** Returns whether everything up to the end of the subtree is the same object in both. */
    boolean isAtSamePlaceAs(TreeWalker<K, V> other) {
        return ahead.peek() == other.ahead.peek() && position == other.position;
    }

    K key() {
        Node<K, V> node = top();
        return node instanceof Leaf<K, V> leaf ? leaf.key(position) : node.firstKey();
    }

    /** Returns the value of the entry; only in a leaf. */
    V value() {
        return ((Leaf<K, V>) top()).value(position);
    }

    /** Goes to the first child of a branch; returns false in a leaf. */
    boolean enter() {
        if (!(top() instanceof Branch<K, V> branch)) {
            return false;
        }
        ahead.pop();
        for (int child = branch.childCount() - 1; child >= 0; child--) {
            ahead.push(branch.child(child));
        }
        return true;
    }

    /** Goes to the next entry; only in a leaf. */
    void next() {
        position++;
        if (position == top().size()) {
            skip();
        }
    }

    /** Goes behind the subtree. */
    void skip() {
        ahead.pop();
        position = 0;
    }

    private Node<K, V> top() {
        return Objects.requireNonNull(ahead.peek());
    }
}
