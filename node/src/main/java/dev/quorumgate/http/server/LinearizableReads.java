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
    private final ResponseLimiter slots;

    public LinearizableReads(StateReader reader, ReadMemoryBudget memory, ResponseLimiter slots) {
        this.memory = memory;
        this.reader = reader;
        this.slots = slots;
    }

    /** Writes a response from a state view. */
    public interface Use {
        /** Writes the response to {@code out}, using {@link JsonResponse#stream}. */
        void of(StateView groups, OutputStream out) throws IOException;
    }

    /** Responds from a state view that contains only the groups that the client may scrape. */
    public CompletableFuture<Void> answer(Context ctx, Use use) {
        return answerFromAll(
                ctx,
                (groups, out) -> use.of(
                        AccessControl.permitted(Requests.permissions(ctx, groups), groups, Permission.SCRAPE), out));
    }

    /**
     * Responds from the unfiltered state view, on the server's thread pool. The future fails with
     * {@link RequestException} if the linearizable read fails, or too many responses are in progress.
     */
    public CompletableFuture<Void> answerFromAll(Context ctx, Use use) {
        return reader.linearizable()
                .exceptionally(failure -> {
                    throw unavailable(Futures.cause(failure));
                })
                .thenAcceptAsync(
                        groups -> PlainResponse.unchecked(() -> withSlot(ctx, groups, use)), Requests.pool(ctx));
    }

    /**
     * Starts a deletion or restore based on the unfiltered state view. Releases the response slot and the view without
     * waiting for the result.
     */
    public <T> CompletableFuture<T> change(Context ctx, Function<StateView, CompletableFuture<T>> begin) {
        CompletableFuture<CompletableFuture<T>> begun = new CompletableFuture<>();
        return answerFromAll(ctx, (groups, out) -> begun.complete(begin.apply(groups)))
                .thenCompose(released -> begun.join());
    }

    /** Returns the client's permissions according to this node's latest state view, which may be stale. */
    public Permissions permissions(Context ctx) {
        return Requests.permissions(ctx, reader.latest());
    }

    private void withSlot(Context ctx, StateView groups, Use use) throws IOException {
        try (ResponseLimiter.Slot slot = slots.take(ctx)) {
            memory.hold(groups, slot::abort, () -> use.of(groups, slot.out()));
        }
    }

    private static RequestException unavailable(Throwable cause) {
        if (cause instanceof ReadUnavailableException) {
            return new RequestException(RefusalReason.UNAVAILABLE, String.valueOf(cause.getMessage()));
        }
        throw new IllegalStateException("a read failed unexpectedly", cause);
    }
}
