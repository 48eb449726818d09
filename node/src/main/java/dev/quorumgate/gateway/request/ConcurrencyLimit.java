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
    private final int atOnce;
    private final int waitingMax;
    private final String requests;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int running;

    /**
     * Creates a limit on running and waiting requests.
     *
     * @param requests a plural noun that describes the requests in error messages
     */
    public ConcurrencyLimit(int atOnce, int waitingMax, String requests) {
        this.atOnce = atOnce;
        this.waitingMax = waitingMax;
        this.requests = requests;
    }

    /**
     * Runs {@code work} immediately on the calling thread, or later on the pool. Fails with {@link RequestException}
     * (503) if too many requests are waiting.
     */
    public <T> CompletableFuture<T> run(Supplier<T> work, Executor pool) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable turn = () -> {
            Runnable complete;
            try {
                T value = work.get();
                complete = () -> result.complete(value);
            } catch (Throwable failure) { // the request still needs a response
                complete = () -> result.completeExceptionally(failure);
            }
            passOn(pool); // first, because completion callbacks may be slow
            complete.run();
        };
        synchronized (this) {
            if (running == atOnce && waiting.size() == waitingMax) {
                return CompletableFuture.failedFuture(new RequestException(
                        RefusalReason.UNAVAILABLE, "too many other " + requests + " are waiting; try again soon"));
            }
            if (running == atOnce) {
                waiting.add(turn);
                return result;
            }
            running++;
        }
        turn.run();
        return result;
    }

    private void passOn(Executor pool) {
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
