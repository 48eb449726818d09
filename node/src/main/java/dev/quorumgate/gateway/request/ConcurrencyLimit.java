package dev.quorumgate.gateway.request;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Limits how many requests do expensive work concurrently, so that threads, CPU and memory remain for other requests.
 * Waiting requests occupy no thread. Thread-safe.
 */
public final class ConcurrencyLimit {
    private final int runningMax;
    private final int waitingMax;
    private final String requestKind;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int running;

    /**
     * Creates a limit on running and waiting requests.
     *
     * @param requestKind a plural noun that describes the requests in error messages
     */
    public ConcurrencyLimit(int runningMax, int waitingMax, String requestKind) {
        this.runningMax = runningMax;
        this.waitingMax = waitingMax;
        this.requestKind = requestKind;
    }

    /**
     * Runs {@code work} immediately on the calling thread, or later on the pool. Fails with {@link RequestException}
     * (503) if too many requests are waiting.
     */
    public <T> CompletableFuture<T> run(Supplier<T> work, Executor pool) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            Runnable complete;
            try {
                T value = work.get();
                complete = () -> result.complete(value);
            } catch (Throwable failure) { // the request still needs a response
                complete = () -> result.completeExceptionally(failure);
            }
            releasePermit(pool); // first, because completion callbacks may be slow
            complete.run();
        };
        synchronized (this) {
            if (running == runningMax && waiting.size() == waitingMax) {
                return CompletableFuture.failedFuture(new RequestException(
                        RefusalReason.UNAVAILABLE, "too many other " + requestKind + " are waiting; try again soon"));
            }
            if (running == runningMax) {
                waiting.add(task);
                return result;
            }
            running++;
        }
        task.run();
        return result;
    }

    private void releasePermit(Executor pool) {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                running--;
                return;
            }
        }
        try {
            pool.execute(next);
        } catch (RejectedExecutionException e) {
            next.run(); // the server is stopping
        }
    }
}
