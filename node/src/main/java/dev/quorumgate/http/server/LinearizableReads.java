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

/** Reads for the query API and dry runs: each shows every write that was acknowledged before the request, or fails with 503. */
public final class LinearizableReads {
    private final StateReader reader;
    private final ReadMemoryBudget memory;
    private final ResponseLimiter slots;

    public LinearizableReads(StateReader reader, ReadMemoryBudget memory, ResponseLimiter slots) {
        this.memory = memory;
        this.reader = reader;
        this.slots = slots;
    }

    /** Responds from a view. */
    public interface Use {
        /** Writes it to {@code out}, by {@link JsonResponse#stream}. */
        void of(StateView groups, OutputStream out) throws IOException;
    }

    /** Answers from the groups that the client may scrape. */
    public CompletableFuture<Void> answer(Context ctx, Use use) {
        return answerFromAll(
                ctx,
                (groups, out) -> use.of(
                        AccessControl.permitted(Requests.permissions(ctx, groups), groups, Permission.SCRAPE), out));
    }

    /** Answers from the whole view, on a thread of the pool; fails with {@link RequestException} if there is no view, or no slot. */
    public CompletableFuture<Void> answerFromAll(Context ctx, Use use) {
        return reader.linearizable()
                .exceptionally(failure -> {
                    throw unavailable(Futures.cause(failure));
                })
                .thenAcceptAsync(
                        groups -> PlainResponse.unchecked(() -> withSlot(ctx, groups, use)), Requests.pool(ctx));
    }

    /** Begins a deletion or a restore from the whole view. The slot and the view are released before its result arrives. */
    public <T> CompletableFuture<T> change(Context ctx, Function<StateView, CompletableFuture<T>> begin) {
        CompletableFuture<CompletableFuture<T>> begun = new CompletableFuture<>();
        return answerFromAll(ctx, (groups, out) -> begun.complete(begin.apply(groups)))
                .thenCompose(released -> begun.join());
    }

    /** Returns the rights of the client by the view of this node. */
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
