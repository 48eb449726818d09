package dev.quorumgate.common.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Utilities for handling the completion and failure of futures. */
public final class Futures {
    private static final Logger logger = LoggerFactory.getLogger(Futures.class);

    private Futures() {}

    /**
     * Calls {@code action} with the future's result or failure, and logs any exception from the action, which would
     * otherwise be lost.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // this is the last stage
    public static <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<? super @Nullable T, ? super @Nullable Throwable> action) {
        future.whenComplete((result, failure) -> {
            try {
                action.accept(result, failure);
            } catch (RuntimeException | Error e) {
                logger.error("a callback failed", e);
            }
        });
    }

    /** Returns the failure without its {@link CompletionException} and {@link ExecutionException} wrappers. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
