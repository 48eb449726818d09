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

/** Runs a limited number of calls at the same time, and passes their results on in order. Used by one thread. */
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
     * Starts a call, and waits while too many are in progress.
     *
     * @throws StatusRuntimeException of an earlier call
     */
    void submit(Callable<T> call) {
        while (underWay.size() >= AT_A_TIME) {
            settleOne();
        }
        underWay.add(threads.submit(call));
    }

    /** Waits for all calls; throws like {@link #submit}. */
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
