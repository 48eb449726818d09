package dev.quorumgate.http.server;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Performs linearizable reads for the query API and for dry runs. A read reflects every write that was acknowledged
 * before the request, or fails with 503.
 */
public final class LinearizableReads {
    private final StateReader reader;
    private final ReadMemoryBudget memory;
    private final ResponseLimiter limiter;

    public LinearizableReads(StateReader reader, ReadMemoryBudget memory, ResponseLimiter limiter) {
        this.memory = memory;
        this.reader = reader;
        this.limiter = limiter;
    }

    /** Writes a response from a state view. */
    public interface Responder {
        /** Writes the response to {@code out}, using {@link JsonResponse#stream}. */
        void writeResponse(StateView view, OutputStream out) throws IOException;
    }

    /** Responds from a state view that contains only the groups that the client may scrape. */
    public CompletableFuture<Void> respond(Context ctx, Responder responder) {
        return respondForJob(ctx, "", responder);
    }

    /** Like {@link #respond}, but unless the job name is empty, the view may lack all other jobs. */
    public CompletableFuture<Void> respondForJob(Context ctx, String job, Responder responder) {
        return respondUnfiltered(ctx, (view, out) -> {
            Permissions permissions = Requests.permissions(ctx, view);
            AccessControl.rejectIfDenied(permissions.checkForAnyGroup(Permission.SCRAPE));
            responder.writeResponse(view.filterByPermission(permissions, Permission.SCRAPE, job), out);
        });
    }

    /**
     * Responds from the unfiltered state view, on the server's thread pool. The future fails with
     * {@link RequestException} if the linearizable read fails, or too many responses are in progress.
     */
    public CompletableFuture<Void> respondUnfiltered(Context ctx, Responder responder) {
        return reader.readLinearizable()
                .exceptionally(failure -> {
                    throw toUnavailableError(Futures.unwrap(failure));
                })
                .thenAcceptAsync(
                        view -> PlainResponse.runUnchecked(() -> respondWithinLimits(ctx, view, responder)),
                        Requests.threadPool(ctx));
    }

    /**
     * Starts a deletion or restore based on the unfiltered state view. Releases the response slot and the view without
     * waiting for the result.
     */
    public <T> CompletableFuture<T> readThenMutate(Context ctx, Function<StateView, CompletableFuture<T>> mutation) {
        CompletableFuture<CompletableFuture<T>> pendingResult = new CompletableFuture<>();
        return respondUnfiltered(ctx, (view, out) -> pendingResult.complete(mutation.apply(view)))
                .thenCompose(released -> pendingResult.join());
    }

    private void respondWithinLimits(Context ctx, StateView view, Responder responder) throws IOException {
        try (ResponseLimiter.Slot slot = limiter.acquire(ctx)) {
            memory.runRetainingView(view, slot::abort, () -> responder.writeResponse(view, slot.outputStream()));
        }
    }

    private static RequestException toUnavailableError(Throwable cause) {
        if (cause instanceof ReadUnavailableException) {
            return new RequestException(RefusalReason.UNAVAILABLE, String.valueOf(cause.getMessage()));
        }
        throw new IllegalStateException("a read failed unexpectedly", cause);
    }
}
