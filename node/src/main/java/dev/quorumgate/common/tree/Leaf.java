package dev.quorumgate.common.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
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

    Leaf(Object[] keys, Object[] values) {
        this.keys = keys;
        this.values = values;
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
        return new Leaf<>(keys, ArrayEdits.replace(values, position, value));
    }

    InsertResult<K, V> insert(int position, K key, V value) {
        if (keys.length < SIZE_MAX) {
            return InsertResult.of(
                    new Leaf<>(ArrayEdits.insert(keys, position, key), ArrayEdits.insert(values, position, value)));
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
                : new Leaf<>(ArrayEdits.remove(keys, position), ArrayEdits.remove(values, position));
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
        Object[] keptKeys = new Object[keys.length];
        Object[] keptValues = new Object[keys.length];
        int keptCount = 0;
        for (int i = 0; i < keys.length; i++) {
            if (isKept.test(key(i))) {
                keptKeys[keptCount] = keys[i];
                keptValues[keptCount++] = values[i];
            }
        }
        if (keptCount == keys.length) {
            return this;
        }
        return keptCount == 0
                ? null
                : new Leaf<>(Arrays.copyOf(keptKeys, keptCount), Arrays.copyOf(keptValues, keptCount));
    }

    private Leaf<K, V> slice(int from, int to) {
        return new Leaf<>(Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(values, from, to));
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
