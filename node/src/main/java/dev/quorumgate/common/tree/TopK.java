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
    private final int most;

    /** A max-heap of the retained elements, so that the head is the next element to evict. */
    private final PriorityQueue<T> kept;

    public TopK(Comparator<T> order, int most) {
        this.order = order;
        this.most = most;
        this.kept = new PriorityQueue<>(order.reversed());
    }

    public void offer(T element) {
        if (kept.size() < most) {
            kept.add(element);
        } else if (!kept.isEmpty() && order.compare(element, kept.element()) < 0) {
            kept.remove();
            kept.add(element);
        }
    }

    public List<T> sorted() {
        return kept.stream().sorted(order).toList();
    }
}
