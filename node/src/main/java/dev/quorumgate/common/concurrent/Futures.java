package dev.quorumgate.common.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Helpers for the ends of chains of futures. */
public final class Futures {
    private static final Logger logger = LoggerFactory.getLogger(Futures.class);

    private Futures() {}

    /** Calls {@code action} with the result or the failure, and logs its exceptions, which would be lost otherwise. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing follows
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

    /** The failure of a future, without the exceptions that futures add around it. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** The root cause. */
    public static Throwable root(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }
}
