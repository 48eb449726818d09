package dev.quorumgate.common.tree;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Compares two versions of a {@link SortedTree}. Shared subtrees are skipped, so the running time depends on the number
 * of changes rather than the tree size.
 */
final class TreeDiff<K, V> {
    private final Comparator<? super K> order;
    private final SortedTree.Differing<? super K, ? super V> visitor;
    private final TreeWalker<K, V> before;
    private final TreeWalker<K, V> after;

    TreeDiff(
            Comparator<? super K> order,
            @Nullable Node<K, V> before,
            @Nullable Node<K, V> after,
            SortedTree.Differing<? super K, ? super V> visitor) {
        this.order = order;
        this.visitor = visitor;
        this.before = new TreeWalker<>(before);
        this.after = new TreeWalker<>(after);
    }

    void visit() {
        while (true) {
            Node<K, V> old = before.node();
            Node<K, V> now = after.node();
            if (old == null && now == null) {
                return;
            }
            if (old != null && now != null && before.isAtSamePlaceAs(after)) {
                before.skip();
                after.skip();
            } else if (old == null) {
                added();
            } else if (now == null) {
                removed();
            } else {
                compare(old, now);
            }
        }
    }

    private void compare(Node<K, V> old, Node<K, V> now) {
        // Versions share nearly all key instances, and dereferencing a key causes a cache miss.
        int comparison = before.key() == after.key() ? 0 : order.compare(before.key(), after.key());
        if (comparison < 0) {
            removed();
        } else if (comparison > 0) {
            added();
        } else {
            same(old, now);
        }
    }

    private void removed() {
        if (!before.enter()) {
            visitor.differs(before.key(), before.value(), null);
            before.next();
        }
    }

    private void added() {
        if (!after.enter()) {
            visitor.differs(after.key(), null, after.value());
            after.next();
        }
    }

    /**
     * Advances the comparison of two subtrees that start with the same key. Descends into the larger subtree first,
     * because it may contain the smaller subtree.
     */
    private void same(Node<K, V> old, Node<K, V> now) {
        boolean entered = old.size() >= now.size() ? before.enter() || after.enter() : after.enter() || before.enter();
        if (!entered) {
            if (before.value() != after.value()) {
                visitor.differs(before.key(), before.value(), after.value());
            }
            before.next();
            after.next();
        }
    }
}
