package dev.quorumgate.common.tree;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Compares two versions of a {@link SortedTree}. Shared subtrees are skipped, so the running time depends on the number
 * of changes rather than the tree size.
 */
final class TreeDiff<K, V> {
    private final Comparator<? super K> order;
    private final SortedTree.DiffVisitor<? super K, ? super V> visitor;
    private final TreeWalker<K, V> before;
    private final TreeWalker<K, V> after;

    TreeDiff(
            Comparator<? super K> order,
            @Nullable Node<K, V> before,
            @Nullable Node<K, V> after,
            SortedTree.DiffVisitor<? super K, ? super V> visitor) {
        this.order = order;
        this.visitor = visitor;
        this.before = new TreeWalker<>(before);
        this.after = new TreeWalker<>(after);
    }

    void visit() {
        while (true) {
            Node<K, V> oldNode = before.currentNode();
            Node<K, V> newNode = after.currentNode();
            if (oldNode == null && newNode == null) {
                return;
            }
            if (oldNode != null && newNode != null && before.isAtSamePosition(after)) {
                before.skipSubtree();
                after.skipSubtree();
            } else if (oldNode == null) {
                visitAdded();
            } else if (newNode == null) {
                visitRemoved();
            } else {
                compare(oldNode, newNode);
            }
        }
    }

    private void compare(Node<K, V> oldNode, Node<K, V> newNode) {
        // Versions share nearly all key instances, and dereferencing a key causes a cache miss.
        int comparison = before.key() == after.key() ? 0 : order.compare(before.key(), after.key());
        if (comparison < 0) {
            visitRemoved();
        } else if (comparison > 0) {
            visitAdded();
        } else {
            visitCommonKey(oldNode, newNode);
        }
    }

    private void visitRemoved() {
        if (!before.descend()) {
            visitor.onDifference(before.key(), before.value(), null);
            before.advance();
        }
    }

    private void visitAdded() {
        if (!after.descend()) {
            visitor.onDifference(after.key(), null, after.value());
            after.advance();
        }
    }

    /**
     * Advances the comparison of two subtrees that start with the same key. Descends into the larger subtree first,
     * because it may contain the smaller subtree.
     */
    private void visitCommonKey(Node<K, V> oldNode, Node<K, V> newNode) {
        boolean descended = oldNode.size() >= newNode.size()
                ? before.descend() || after.descend()
                : after.descend() || before.descend();
        if (!descended) {
            if (before.value() != after.value()) {
                visitor.onDifference(before.key(), before.value(), after.value());
            }
            before.advance();
            after.advance();
        }
    }
}
