package dev.quorumgate.cluster.raft.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks the highest log index included in this node's state view, and lets requests wait for a later index. Only the
 * Ratis apply thread advances the index; any thread may read it or wait.
 */
public final class AppliedIndex {
    private record Waiter(long index, CompletableFuture<Void> future) {}

    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>((a, b) -> Long.compare(a.index, b.index));

    private volatile long index = -1;

    public long get() {
        return index;
    }

    /**
     * Returns a future that completes once the given log index is applied. The future completes on the apply thread, so
     * dependent stages must switch to their own threads. Cancel the future when it is no longer needed.
     */
    public CompletableFuture<Void> whenApplied(long targetIndex) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        synchronized (waiters) {
            if (index < targetIndex) {
                waiters.removeIf(waiter -> waiter.future.isDone());
                waiters.add(new Waiter(targetIndex, reached));
                return reached;
            }
        }
        reached.complete(null);
        return reached;
    }

    void advance(long newIndex) {
        List<CompletableFuture<Void>> ready = new ArrayList<>();
        synchronized (waiters) {
            index = newIndex;
            for (Waiter first = waiters.peek(); first != null && first.index <= newIndex; first = waiters.peek()) {
                ready.add(first.future);
                waiters.remove();
            }
        }
        ready.forEach(waiter -> waiter.complete(null));
    }
}
