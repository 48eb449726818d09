package dev.quorumgate.common.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A leaf node of a {@link SortedTree}, which holds adjacent entries. Immutable and never empty. Tree versions share a
 * leaf until one of its entries changes.
 */
public final class Leaf<K, V> extends Node<K, V> {
    /**
     * The maximum number of entries per leaf. Larger leaves give a scrape fewer chunks that compress better, but make
     * the copy on each write more expensive.
     */
    static final int SIZE_MAX = 64;

    private final Object[] keys;
    private final Object[] values;

    /** Cached values that readers have computed from this leaf. Written only while synchronized on the leaf. */
    private volatile List<Object> cache = List.of();

    /** The latest results of {@link #mapValues}. Written only while synchronized on the leaf. */
    private volatile @Nullable Mapping mapping;

    private enum Pending {
        RESULT
    }

    /** One result for each entry. Unless the mapping is complete, the result of a changed entry is pending. */
    private static final class Mapping {
        final Class<?> purpose;
        final long version;
        final Object[] results;
        final boolean isComplete;

        Mapping(Class<?> purpose, long version, Object[] results, boolean isComplete) {
            this.purpose = purpose;
            this.version = version;
            this.results = results;
            this.isComplete = isComplete;
        }

        boolean isFor(Class<?> otherPurpose, long otherVersion) {
            return purpose == otherPurpose && version == otherVersion;
        }

        Mapping edit(Object[] editedResults) {
            return new Mapping(purpose, version, editedResults, /* isComplete= */ false);
        }
    }

    Leaf(Object[] keys, Object[] values) {
        this.keys = keys;
        this.values = values;
    }

    /** Creates an edited copy of a leaf. The same edit keeps the mapped results in line with the entries. */
    private Leaf(Object[] keys, Object[] values, Leaf<K, V> original, UnaryOperator<Object[]> edit) {
        this(keys, values);
        Mapping inherited = original.mapping;
        if (inherited != null) {
            this.mapping = inherited.edit(edit.apply(inherited.results));
        }
    }

    static <K, V> Leaf<K, V> of(K key, V value) {
        return new Leaf<>(new Object[] {key}, new Object[] {value});
    }

    @Override
    public int size() {
        return keys.length;
    }

    /** Returns the key at {@code position}, from 0 to {@link #size()} - 1 in ascending order. */
    @SuppressWarnings("unchecked") // only keys of type K are ever stored
    public K key(int position) {
        return (K) keys[position];
    }

    /** Returns the value of the entry at {@code position}. */
    @SuppressWarnings("unchecked") // only values of type V are ever stored
    public V value(int position) {
        return (V) values[position];
    }

    /**
     * Returns the value of the given type that is cached on this leaf, computing the value on first use.
     *
     * <p>A leaf caches one value per type, so {@code compute} must depend only on the leaf. Concurrent callers wait for
     * a single computation, because duplicate computations would multiply memory usage.
     */
    public <T> T computeIfAbsent(Class<T> type, Function<? super Leaf<K, V>, ? extends T> compute) {
        T cached = findCached(type);
        if (cached != null) {
            return cached;
        }
        synchronized (this) {
            T value = findCached(type);
            if (value == null) {
                value = compute.apply(this);
                List<Object> updated = new ArrayList<>(cache);
                updated.add(value);
                cache = List.copyOf(updated);
            }
            return value;
        }
    }

    /**
     * Returns the result of a function for each value, in leaf order. Later versions of the leaf reuse the results for
     * their unchanged entries. Adjacent equal results share one instance.
     *
     * <p>A leaf caches the results of one function, which {@code purpose} and {@code version} must identify.
     */
    @SuppressWarnings("unchecked") // the purpose determines the type
    public <T> List<T> mapValues(Class<?> purpose, long version, Function<? super V, ? extends T> function) {
        Mapping known = mapping;
        if (known == null || !known.isComplete || !known.isFor(purpose, version)) {
            known = completeMapping(purpose, version, function);
        }
        return (List<T>) Collections.unmodifiableList(Arrays.asList(known.results));
    }

    private synchronized Mapping completeMapping(Class<?> purpose, long version, Function<? super V, ?> function) {
        Mapping known = mapping;
        Object[] results = known != null && known.isFor(purpose, version)
                ? Arrays.copyOf(known.results, values.length)
                : Collections.nCopies(values.length, Pending.RESULT).toArray();
        for (int i = 0; i < results.length; i++) {
            if (results[i] == Pending.RESULT) {
                Object result = function.apply(value(i));
                results[i] = i > 0 && Objects.equals(result, results[i - 1]) ? results[i - 1] : result;
            }
        }
        Mapping complete = new Mapping(purpose, version, results, /* isComplete= */ true);
        mapping = complete;
        return complete;
    }

    private <T> @Nullable T findCached(Class<T> type) {
        for (Object value : cache) {
            if (type.isInstance(value)) {
                return type.cast(value);
            }
        }
        return null;
    }

    @Override
    K firstKey() {
        return key(0);
    }

    Leaf<K, V> withValue(int position, V value) {
        Object[] replaced = ArrayEdits.replace(values, position, value);
        return mapping == null
                ? new Leaf<>(keys, replaced)
                : new Leaf<>(keys, replaced, this, results -> ArrayEdits.replace(results, position, Pending.RESULT));
    }

    InsertResult<K, V> insert(int position, K key, V value) {
        if (keys.length < SIZE_MAX) {
            return InsertResult.of(new Leaf<>(
                    ArrayEdits.insert(keys, position, key),
                    ArrayEdits.insert(values, position, value),
                    this,
                    results -> ArrayEdits.insert(results, position, Pending.RESULT)));
        }
        if (position == keys.length) {
            // Keeps leaves full when keys are inserted in ascending order, as when the store is loaded.
            return InsertResult.ofSplit(this, Leaf.of(key, value));
        }
        int middle = keys.length / 2;
        Leaf<K, V> left = slice(0, middle);
        Leaf<K, V> right = slice(middle, keys.length);
        return position <= middle
                ? InsertResult.ofSplit(left.insert(position, key, value).left(), right)
                : InsertResult.ofSplit(
                        left, right.insert(position - middle, key, value).left());
    }

    @Nullable
    Leaf<K, V> remove(int position) {
        return keys.length == 1
                ? null
                : new Leaf<>(
                        ArrayEdits.remove(keys, position),
                        ArrayEdits.remove(values, position),
                        this,
                        results -> ArrayEdits.remove(results, position));
    }

    @Override
    boolean isSparse() {
        return keys.length < SIZE_MAX / 4;
    }

    @Override
    @Nullable
    Node<K, V> tryMerge(Node<K, V> next) {
        Leaf<K, V> other = (Leaf<K, V>) next;
        if (keys.length + other.keys.length > SIZE_MAX * 3 / 4) {
            return null;
        }
        return new Leaf<>(ArrayEdits.concat(keys, other.keys), ArrayEdits.concat(values, other.values));
    }

    @Override
    @Nullable
    Node<K, V> filter(Predicate<? super K> isKept) {
        BitSet kept = new BitSet(keys.length);
        for (int i = 0; i < keys.length; i++) {
            kept.set(i, isKept.test(key(i)));
        }
        if (kept.cardinality() == keys.length) {
            return this;
        }
        return kept.isEmpty()
                ? null
                : new Leaf<>(
                        ArrayEdits.select(keys, kept),
                        ArrayEdits.select(values, kept),
                        this,
                        results -> ArrayEdits.select(results, kept));
    }

    private Leaf<K, V> slice(int from, int to) {
        return new Leaf<>(
                Arrays.copyOfRange(keys, from, to),
                Arrays.copyOfRange(values, from, to),
                this,
                results -> Arrays.copyOfRange(results, from, to));
    }

    /**
     * Returns the position of {@code key} at or after a start position, or -1 if not found. Compares by identity,
     * because dereferencing a key would cause a cache miss.
     */
    int indexOfIdentical(K key, int fromIndex) {
        for (int position = fromIndex; position < keys.length; position++) {
            if (keys[position] == key) {
                return position;
            }
        }
        return -1;
    }

    /** Returns the position of {@code key}, or {@code -1 - insertionPoint} if the key is absent. */
    int binarySearch(K key, Comparator<? super K> order) {
        int low = 0;
        int high = keys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int comparison = order.compare(key(middle), key);
            if (comparison < 0) {
                low = middle + 1;
            } else if (comparison > 0) {
                high = middle - 1;
            } else {
                return middle;
            }
        }
        return -1 - low;
    }

    /**
     * Returns the position of the least key greater than or equal to {@code key}, or the leaf size if there is no such
     * key.
     */
    public int ceilingIndex(K key, Comparator<? super K> order) {
        int position = binarySearch(key, order);
        return position < 0 ? -1 - position : position;
    }
}
