package dev.quorumgate.common.tree;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Traverses a tree in key order, and can skip whole subtrees. The walker is positioned either before an unvisited
 * subtree or at a leaf entry.
 */
final class TreeWalker<K, V> {
    /** The stack of remaining subtrees, with the current subtree on top. */
    private final Deque<Node<K, V>> pending = new ArrayDeque<>();

    /** The position in the current leaf, or 0 if the current node is a branch. */
    private int position;

    TreeWalker(@Nullable Node<K, V> root) {
        if (root != null) {
            pending.push(root);
        }
    }

    /** Returns the current subtree, or null at the end of the tree. */
    @Nullable
    Node<K, V> currentNode() {
        return pending.peek();
    }

    /**
     * Returns whether both walkers are at the same position in the same node instance, so that the rest of the subtree
     * is identical.
     */
    boolean isAtSamePosition(TreeWalker<K, V> other) {
        return pending.peek() == other.pending.peek() && position == other.position;
    }

    K key() {
        Node<K, V> node = requireCurrentNode();
        return node instanceof Leaf<K, V> leaf ? leaf.key(position) : node.firstKey();
    }

    /** Returns the value of the current entry. The current node must be a leaf. */
    V value() {
        return ((Leaf<K, V>) requireCurrentNode()).value(position);
    }

    /** Moves to the first child of the current branch. Returns false without moving if the current node is a leaf. */
    boolean descend() {
        if (!(requireCurrentNode() instanceof Branch<K, V> branch)) {
            return false;
        }
        pending.pop();
        for (int child = branch.childCount() - 1; child >= 0; child--) {
            pending.push(branch.child(child));
        }
        return true;
    }

    /** Moves to the next entry. The current node must be a leaf. */
    void advance() {
        position++;
        if (position == requireCurrentNode().size()) {
            skipSubtree();
        }
    }

    void skipSubtree() {
        pending.pop();
        position = 0;
    }

    private Node<K, V> requireCurrentNode() {
        return Objects.requireNonNull(pending.peek());
    }
}
