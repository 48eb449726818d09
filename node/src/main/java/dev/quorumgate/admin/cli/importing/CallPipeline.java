package dev.quorumgate.admin.cli.importing;

import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Runs a bounded number of calls concurrently, and delivers their results in submission order. Not thread-safe. */
final class CallPipeline<T> implements AutoCloseable {
    private static final int AT_A_TIME = 8;

    private final ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME, task -> {
        Thread thread = new Thread(task, "import");
        thread.setDaemon(true);
        return thread;
    });
    private final Deque<Future<T>> underWay = new ArrayDeque<>();
    private final Consumer<T> results;

    CallPipeline(Consumer<T> results) {
        this.results = results;
    }

    /**
     * Starts a call, first blocking while too many calls are in flight.
     *
     * @throws StatusRuntimeException if an earlier call failed
     */
    void submit(Callable<T> call) {
        while (underWay.size() >= AT_A_TIME) {
            settleOne();
        }
        underWay.add(threads.submit(call));
    }

    /**
     * Waits for all submitted calls to complete.
     *
     * @throws StatusRuntimeException if a call failed
     */
    void finish() {
        while (!underWay.isEmpty()) {
            settleOne();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private void settleOne() {
        try {
            results.accept(underWay.remove().get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StatusRuntimeException status) {
                throw status;
            }
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }
}
