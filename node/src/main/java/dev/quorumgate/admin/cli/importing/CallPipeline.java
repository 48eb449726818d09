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
    private static final int IN_FLIGHT_MAX = 8;

    private final ExecutorService executor = Executors.newFixedThreadPool(IN_FLIGHT_MAX, task -> {
        Thread thread = new Thread(task, "import");
        thread.setDaemon(true);
        return thread;
    });
    private final Deque<Future<T>> inFlight = new ArrayDeque<>();
    private final Consumer<T> onResult;

    CallPipeline(Consumer<T> onResult) {
        this.onResult = onResult;
    }

    /**
     * Starts a call, first blocking while too many calls are in flight.
     *
     * @throws StatusRuntimeException if an earlier call failed
     */
    void submit(Callable<T> call) {
        while (inFlight.size() >= IN_FLIGHT_MAX) {
            awaitOldestCall();
        }
        inFlight.add(executor.submit(call));
    }

    /**
     * Waits for all submitted calls to complete.
     *
     * @throws StatusRuntimeException if a call failed
     */
    void awaitAll() {
        while (!inFlight.isEmpty()) {
            awaitOldestCall();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    private void awaitOldestCall() {
        try {
            onResult.accept(inFlight.remove().get());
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
