package dev.quorumgate.common.tree;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps the first few of many elements in an order, so that a page of a long list needs no memory for the rest. For one thread. */
public final class TopK<T> {
    private final Comparator<T> order;
    private final int most;

    /** The last one is on top. */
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
