package dev.quorumgate.common.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map, implemented as a persistent B+ tree. A write creates a new version by copying one
 * root-to-leaf path, which takes O(log n) time and memory. Readers can keep earlier versions without copying them.
 *
 * <p>Trees with equal entries may have different leaf boundaries. Those boundaries must affect only memory usage and
 * speed, never results.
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

    /** Builds a tree in linear time from parallel lists of keys and values. The keys must be in ascending order. */
    public static <K, V> SortedTree<K, V> ofSorted(Comparator<? super K> order, List<K> keys, List<V> values) {
        List<Node<K, V>> level = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += Leaf.SIZE_MAX) {
            int to = Math.min(keys.size(), from + Leaf.SIZE_MAX);
            level.add(new Leaf<>(
                    keys.subList(from, to).toArray(), values.subList(from, to).toArray()));
        }
        return ofLeaves(order, level);
    }

    private static <K, V> SortedTree<K, V> ofLeaves(Comparator<? super K> order, List<Node<K, V>> leaves) {
        List<Node<K, V>> level = leaves;
        while (level.size() > 1) {
            List<Node<K, V>> parents = new ArrayList<>();
            for (int from = 0; from < level.size(); from += Branch.CHILDREN_MAX) {
                parents.add(Branch.of(level.subList(from, Math.min(level.size(), from + Branch.CHILDREN_MAX))));
            }
            level = parents;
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
        return findPath(key).value();
    }

    /** Returns the path to {@code key}, or to its insertion point if the key is absent. */
    public TreePath<K, V> findPath(K key) {
        return TreePath.search(order, root, key);
    }

    /** Returns the least key, or null if the tree is empty. */
    public @Nullable K firstKey() {
        return root == null ? null : root.firstKey();
    }

    /** Returns the least key greater than or equal to {@code from}, or null if there is no such key. */
    public @Nullable K ceilingKey(K from) {
        Node<K, V> node = root;
        K successor = null; // the first key after the current subtree
        while (node instanceof Branch<K, V> branch) {
            int childIndex = branch.findChildIndex(from, order);
            if (childIndex + 1 < branch.childCount()) {
                successor = branch.child(childIndex + 1).firstKey();
            }
            node = branch.child(childIndex);
        }
        if (node instanceof Leaf<K, V> leaf) {
            int position = leaf.ceilingIndex(from, order);
            if (position < leaf.size()) {
                return leaf.key(position);
            }
        }
        return successor;
    }

    /** Returns the greatest key strictly less than {@code limit}, or null if there is no such key. */
    public @Nullable K lowerKey(K limit) {
        Node<K, V> node = root;
        if (node == null || order.compare(node.firstKey(), limit) >= 0) {
            return null;
        }
        while (node instanceof Branch<K, V> branch) {
            int childIndex = branch.findChildIndex(limit, order);
            node = branch.child(
                    order.compare(branch.child(childIndex).firstKey(), limit) < 0 ? childIndex : childIndex - 1);
        }
        Leaf<K, V> leaf = (Leaf<K, V>) node;
        return leaf.key(leaf.ceilingIndex(limit, order) - 1);
    }

    /** Returns a copy of this tree that maps {@code key} to {@code value}, replacing any previous value. */
    public SortedTree<K, V> with(K key, V value) {
        return findPath(key).withValue(value);
    }

    /**
     * Returns the path to {@code key}, first trying the position of {@code hint} and the next position. The hint may
     * come from any tree, and a wrong hint only costs time.
     */
    public TreePath<K, V> findPathNear(K key, @Nullable TreePath<K, ?> hint) {
        return hint == null ? findPath(key) : TreePath.searchNear(hint, order, root, key);
    }

    /**
     * Returns this tree's values for the keys in another tree's leaf. The lookup is fast if both trees share the same
     * key instances.
     *
     * @throws NoSuchElementException if any key is missing from this tree
     */
    public List<V> valuesFor(Leaf<K, ?> keys) {
        List<V> values = new ArrayList<>(keys.size());
        Leaf<K, V> leaf = null;
        int position = -1;
        for (int i = 0; i < keys.size(); i++) {
            position = leaf == null ? -1 : leaf.indexOfIdentical(keys.key(i), position + 1);
            if (position < 0) {
                TreePath<K, V> path = findPath(keys.key(i));
                leaf = path.leaf();
                position = path.position();
            }
            if (leaf == null || position < 0) {
                throw new NoSuchElementException("the tree does not hold " + keys.key(i));
            }
            values.add(leaf.value(position));
        }
        return values;
    }

    /** Returns a copy of this tree without {@code key}, or this tree if the key is absent. */
    public SortedTree<K, V> without(K key) {
        TreePath<K, V> path = findPath(key);
        return path.value() == null ? this : path.withoutKey();
    }

    /**
     * Returns a tree with only the entries whose keys match the predicate. Unchanged leaves are shared, along with
     * their cached values.
     */
    public SortedTree<K, V> filter(Predicate<? super K> isKept) {
        return new SortedTree<>(order, root == null ? null : root.filter(isKept));
    }

    /**
     * Like {@link #filter}, for a predicate that accepts only adjacent keys, from {@code first} on. The other entries
     * cost no time.
     */
    public SortedTree<K, V> range(K first, Predicate<? super K> isInRange) {
        List<Node<K, V>> leaves = new ArrayList<>();
        for (Leaf<K, V> leaf : leavesFrom(first)) {
            Optional.ofNullable(leaf.filter(isInRange)).ifPresent(leaves::add);
            K last = leaf.key(leaf.size() - 1);
            if (order.compare(last, first) >= 0 && !isInRange.test(last)) {
                break;
            }
        }
        return ofLeaves(order, leaves);
    }

    /** Calls {@code action} with each entry in ascending order of keys. */
    public void forEachEntry(BiConsumer<? super K, ? super V> action) {
        for (Leaf<K, V> leaf : this) {
            for (int position = 0; position < leaf.size(); position++) {
                action.accept(leaf.key(position), leaf.value(position));
            }
        }
    }

    /** Visits the entries in ascending key order, starting at {@code first}, until {@code visitor} returns false. */
    public void visitFrom(K first, BiPredicate<? super K, ? super V> visitor) {
        LeafIterator<K, V> leaves = new LeafIterator<>(root, first, order);
        for (boolean isFirstLeaf = true; leaves.hasNext(); isFirstLeaf = false) {
            Leaf<K, V> leaf = leaves.next();
            for (int position = isFirstLeaf ? leaf.ceilingIndex(first, order) : 0; position < leaf.size(); position++) {
                if (!visitor.test(leaf.key(position), leaf.value(position))) {
                    return;
                }
            }
        }
    }

    /**
     * Returns a mutable list of values in key order, starting at {@code first} and stopping before the first key that
     * fails the predicate.
     */
    public List<V> valuesFrom(K first, Predicate<? super K> isInRange) {
        List<V> values = new ArrayList<>();
        visitFrom(first, (key, value) -> isInRange.test(key) && values.add(value));
        return values;
    }

    /** Receives the entries that differ between two versions of a tree. */
    @FunctionalInterface
    public interface DiffVisitor<K, V> {
        /**
         * Handles an added, removed or changed entry. {@code before} is null for an added key, and {@code after} is
         * null for a removed key.
         */
        void onDifference(K key, @Nullable V before, @Nullable V after);
    }

    /**
     * Visits each entry that differs between {@code before} and this tree, in ascending key order. Values are compared
     * by identity. If this tree was derived from {@code before}, the running time depends on the number of changes.
     */
    public void visitDifferences(SortedTree<K, V> before, DiffVisitor<? super K, ? super V> visitor) {
        new TreeDiff<>(order, before.root, root, visitor).visit();
    }

    /** Returns the leaves in ascending order of keys. */
    @Override
    public Iterator<Leaf<K, V>> iterator() {
        return new LeafIterator<>(root);
    }

    /** Returns the leaves in key order, starting with the leaf that contains or would contain {@code first}. */
    public Iterable<Leaf<K, V>> leavesFrom(K first) {
        return () -> new LeafIterator<>(root, first, order);
    }

    private static final class LeafIterator<K, V> implements Iterator<Leaf<K, V>> {
        /** The stack of unvisited subtrees, with the next subtree on top. */
        private final Deque<Node<K, V>> pending = new ArrayDeque<>();

        LeafIterator(@Nullable Node<K, V> root) {
            if (root != null) {
                pending.push(root);
            }
        }

        /** Creates an iterator that starts at the leaf that contains or would contain {@code first}. */
        LeafIterator(@Nullable Node<K, V> root, K first, Comparator<? super K> order) {
            Node<K, V> node = root;
            while (node instanceof Branch<K, V> branch) {
                int childIndex = branch.findChildIndex(first, order);
                for (int position = branch.childCount() - 1; position > childIndex; position--) {
                    pending.push(branch.child(position));
                }
                node = branch.child(childIndex);
            }
            if (node != null) {
                pending.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !pending.isEmpty();
        }

        @Override
        public Leaf<K, V> next() {
            Node<K, V> node = pending.poll();
            if (node == null) {
                throw new NoSuchElementException();
            }
            while (node instanceof Branch<K, V> branch) {
                for (int position = branch.childCount() - 1; position > 0; position--) {
                    pending.push(branch.child(position));
                }
                node = branch.child(0);
            }
            return (Leaf<K, V>) node;
        }
    }
}
