package dev.quorumgate.common.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map (a B+ tree). A write creates the next version by copying one path, which takes O(log n) time and
 * memory. Readers can keep earlier versions at no cost.
 *
 * <p>Two trees with equal entries may have different leaves. Only memory and speed may depend on that.
 */
public final class SortedTree<K, V> implements Iterable<Leaf<K, V>> {
    private final Comparator<? super K> order;
    private final @Nullable Node<K, V> root;

    SortedTree(Comparator<? super K> order, @Nullable Node<K, V> root) {
        this.order = order;
        this.root = root;
    }

    public static <K, V> SortedTree<K, V> empty(Comparator<? super K> order) {
        return new SortedTree<>(order, null);
    }

    /** Creates a tree in linear time. The keys must be ascending, and each has the value at its position. */
    public static <K, V> SortedTree<K, V> ofSorted(Comparator<? super K> order, List<K> keys, List<V> values) {
        List<Node<K, V>> level = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += Leaf.SIZE_MAX) {
            int to = Math.min(keys.size(), from + Leaf.SIZE_MAX);
            level.add(new Leaf<>(
                    keys.subList(from, to).toArray(), values.subList(from, to).toArray()));
        }
        while (level.size() > 1) {
            List<Node<K, V>> above = new ArrayList<>();
            for (int from = 0; from < level.size(); from += Branch.CHILDREN_MAX) {
                above.add(Branch.of(level.subList(from, Math.min(level.size(), from + Branch.CHILDREN_MAX))));
            }
            level = above;
        }
        return new SortedTree<>(order, level.isEmpty() ? null : level.get(0));
    }

    public int size() {
        return root == null ? 0 : root.size();
    }

    public boolean isEmpty() {
        return root == null;
    }

    public @Nullable V get(K key) {
        return slot(key).value();
    }

    /** Returns the path to {@code key}, or to the place where it would be. */
    public TreePath<K, V> slot(K key) {
        return TreePath.search(order, root, key);
    }

    /** Returns the lowest key; null if the tree is empty. */
    public @Nullable K firstKey() {
        return root == null ? null : root.firstKey();
    }

    /** Returns the lowest key that is not below {@code from}; null if there is none. */
    public @Nullable K ceilingKey(K from) {
        Node<K, V> node = root;
        K above = null; // the first key after the current subtree
        while (node instanceof Branch<K, V> branch) {
            int taken = branch.childFor(from, order);
            if (taken + 1 < branch.childCount()) {
                above = branch.child(taken + 1).firstKey();
            }
            node = branch.child(taken);
        }
        if (node instanceof Leaf<K, V> leaf) {
            int position = leaf.ceiling(from, order);
            if (position < leaf.size()) {
                return leaf.key(position);
            }
        }
        return above;
    }

    /** Returns the highest key that is below {@code limit}; null if there is none. */
    public @Nullable K lowerKey(K limit) {
        Node<K, V> node = root;
        if (node == null || order.compare(node.firstKey(), limit) >= 0) {
            return null;
        }
        while (node instanceof Branch<K, V> branch) {
            int taken = branch.childFor(limit, order);
            node = branch.child(order.compare(branch.child(taken).firstKey(), limit) < 0 ? taken : taken - 1);
        }
        Leaf<K, V> leaf = (Leaf<K, V>) node;
        int position = leaf.position(limit, order);
        return leaf.key((position < 0 ? -1 - position : position) - 1);
    }

    /** Returns this map with {@code value} for {@code key}, which may have had another value before. */
    public SortedTree<K, V> with(K key, V value) {
        return slot(key).with(value);
    }

    /**
     * Returns the place of a key, which is probably that of {@code hint} or the next one. The hint may be from any tree; a wrong one only
     * costs time.
     */
    public TreePath<K, V> slotNear(K key, @Nullable TreePath<K, ?> hint) {
        return hint == null ? slot(key) : TreePath.near(hint, order, root, key);
    }

    /**
     * Returns the values for the keys in a leaf of another tree. This is quick if both trees have the same instances of the keys.
     *
     * @throws NoSuchElementException if this tree lacks one of them
     */
    public List<V> valuesFor(Leaf<K, ?> keys) {
        List<V> values = new ArrayList<>(keys.size());
        Leaf<K, V> leaf = null;
        int position = -1;
        for (int i = 0; i < keys.size(); i++) {
            position = leaf == null ? -1 : leaf.positionOfInstance(keys.key(i), position + 1);
            if (position < 0) {
                TreePath<K, V> slot = slot(keys.key(i));
                leaf = slot.leaf();
                position = slot.position();
            }
            if (leaf == null || position < 0) {
                throw new NoSuchElementException("the tree does not hold " + keys.key(i));
            }
            values.add(leaf.value(position));
        }
        return values;
    }

    /** Returns this map without {@code key}; this instance if it does not have the key. */
    public SortedTree<K, V> without(K key) {
        TreePath<K, V> slot = slot(key);
        return slot.value() == null ? this : slot.without();
    }

    /** Returns the entries with these keys. Leaves that lose nothing are shared, with the data that was derived from them. */
    public SortedTree<K, V> filter(Predicate<? super K> isKept) {
        return new SortedTree<>(order, root == null ? null : root.filter(isKept));
    }

    /** Calls {@code action} with each entry in ascending order of keys. */
    public void forEachEntry(BiConsumer<? super K, ? super V> action) {
        for (Leaf<K, V> leaf : this) {
            for (int position = 0; position < leaf.size(); position++) {
                action.accept(leaf.key(position), leaf.value(position));
            }
        }
    }

    /** Calls {@code visitor} with each entry in ascending order of keys, beginning at {@code first}, until it returns false. */
    public void visitFrom(K first, BiPredicate<? super K, ? super V> visitor) {
        LeafIterator<K, V> leaves = new LeafIterator<>(root, first, order);
        boolean goesOn = true;
        while (goesOn && leaves.hasNext()) {
            Leaf<K, V> leaf = leaves.next();
            // Only the first leaf can have lower keys.
            for (int position = 0; goesOn && position < leaf.size(); position++) {
                goesOn = order.compare(leaf.key(position), first) < 0
                        || visitor.test(leaf.key(position), leaf.value(position));
            }
        }
    }

    /** Returns the values from {@code first} on, up to the first key that is not wanted. The caller may change the list. */
    public List<V> valuesFrom(K first, Predicate<? super K> isWanted) {
        List<V> values = new ArrayList<>();
        visitFrom(first, (key, value) -> isWanted.test(key) && values.add(value));
        return values;
    }

    /** Receives the entries that differ between two versions. */
    @FunctionalInterface
    public interface Differing<K, V> {
        /** One of the values is null if only the other version has the key. */
        void differs(K key, @Nullable V before, @Nullable V after);
    }

    /**
     * Calls {@code visitor} with each entry that has another value instance than in {@code before}, in ascending order of keys.
     * The time depends on the number of changes if this tree was made from the other one.
     */
    public void visitDifferences(SortedTree<K, V> before, Differing<? super K, ? super V> visitor) {
        new TreeDiff<>(order, before.root, root, visitor).visit();
    }

    /** Returns the leaves in ascending order of keys. */
    @Override
    public Iterator<Leaf<K, V>> iterator() {
        return new LeafIterator<>(root);
    }

    /** Returns the leaves from the one that has {@code first}, or would have it. */
    public Iterable<Leaf<K, V>> leavesFrom(K first) {
        return () -> new LeafIterator<>(root, first, order);
    }

    private static final class LeafIterator<K, V> implements Iterator<Leaf<K, V>> {
        /** Subtrees that are still to be visited, with the next one on top. */
        private final Deque<Node<K, V>> ahead = new ArrayDeque<>();

        LeafIterator(@Nullable Node<K, V> root) {
            if (root != null) {
                ahead.push(root);
            }
        }

        /** Begins with the leaf that has {@code first}, or would have it. */
        LeafIterator(@Nullable Node<K, V> root, K first, Comparator<? super K> order) {
            Node<K, V> node = root;
            while (node instanceof Branch<K, V> branch) {
                int taken = branch.childFor(first, order);
                for (int position = branch.childCount() - 1; position > taken; position--) {
                    ahead.push(branch.child(position));
                }
                node = branch.child(taken);
            }
            if (node != null) {
                ahead.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !ahead.isEmpty();
        }

        @Override
        public Leaf<K, V> next() {
            Node<K, V> node = ahead.poll();
            if (node == null) {
                throw new NoSuchElementException();
            }
            while (node instanceof Branch<K, V> branch) {
                for (int position = branch.childCount() - 1; position > 0; position--) {
                    ahead.push(branch.child(position));
                }
                node = branch.child(0);
            }
            return (Leaf<K, V>) node;
        }
    }
}
