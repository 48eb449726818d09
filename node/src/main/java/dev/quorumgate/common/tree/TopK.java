package dev.quorumgate.common.tree;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Retains only the k smallest elements offered, so that one page of a long list can be sorted without holding the whole
 * list in memory. Not thread-safe.
 */
public final class TopK<T> {
    private final Comparator<T> order;
    private final int limit;

    /** Sorted and truncated only when full, which is faster than a heap if the elements arrive nearly in order. */
    private final List<T> candidates = new ArrayList<>();

    /** The largest element that the last truncation kept. */
    private @Nullable T bound;

    public TopK(Comparator<T> order, int limit) {
        this.order = order;
        this.limit = limit;
    }

    /** Offers an element. Among equal elements, the first ones are retained. */
    public void offer(T element) {
        if (limit == 0 || (bound != null && order.compare(element, bound) >= 0)) {
            return;
        }
        if (limit == 1) {
            bound = element;
            candidates.clear();
        }
        candidates.add(element);
        if (candidates.size() >= 2L * limit) {
            sortAndTruncate();
        }
    }

    public List<T> toSortedList() {
        sortAndTruncate();
        return List.copyOf(candidates);
    }

    private void sortAndTruncate() {
        candidates.sort(order);
        if (candidates.size() >= limit && limit > 0) {
            candidates.subList(limit, candidates.size()).clear();
            bound = candidates.get(limit - 1);
        }
    }
}
