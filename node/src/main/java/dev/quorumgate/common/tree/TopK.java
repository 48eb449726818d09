package dev.quorumgate.common.tree;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Retains only the k smallest elements offered, so that one page of a long list can be sorted without holding the whole
 * list in memory. Not thread-safe.
 */
public final class TopK<T> {
    private final Comparator<T> order;
    private final int limit;

    /** A max-heap of the retained elements, so that the head is the next element to evict. */
    private final PriorityQueue<T> heap;

    public TopK(Comparator<T> order, int limit) {
        this.order = order;
        this.limit = limit;
        this.heap = new PriorityQueue<>(order.reversed());
    }

    public void offer(T element) {
        if (heap.size() < limit) {
            heap.add(element);
        } else if (!heap.isEmpty() && order.compare(element, heap.element()) < 0) {
            heap.remove();
            heap.add(element);
        }
    }

    public List<T> toSortedList() {
        return heap.stream().sorted(order).toList();
    }
}
