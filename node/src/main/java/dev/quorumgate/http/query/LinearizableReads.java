package dev.quorumgate.http.query;

import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.auth.AccessControl;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.ReadMemory;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.SendingSlots;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.view.Groups;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads for the query API: each shows every write that was acknowledged before the request, or fails with 503. */
public final class LinearizableReads {
    private final GroupsReader reader;
    private final ReadMemory memory;
    private final SendingSlots slots;

    public LinearizableReads(GroupsReader reader, ReadMemory memory, SendingSlots slots) {
        this.memory = memory;
        this.reader = reader;
        this.slots = slots;
    }

    /** Responds from a view. */
    public interface Use {
        /** Writes it to {@code out}, by {@link JsonAnswer#stream}. */
        void of(Groups groups, OutputStream out) throws IOException;
    }

    /** Answers from the groups that the client may scrape. */
    public CompletableFuture<Void> answer(Exchange exchange, Use use) {
        return answer(exchange, Right.SCRAPE, use);
    }

    /** Answers from the groups for which the client has a right. */
    CompletableFuture<Void> answer(Exchange exchange, Right right, Use use) {
        return answerFromAll(exchange, (groups, out) -> use.of(AccessControl.permitted(exchange, groups, right), out));
    }

    /** Answers from the whole view, on a thread of the pool; fails with {@link RequestException} if there is no view, or no slot. */
    CompletableFuture<Void> answerFromAll(Exchange exchange, Use use) {
        return reader.linearizable()
                .exceptionally(failure -> {
                    throw unavailable(Futures.cause(failure));
                })
                .thenAcceptAsync(groups -> Answer.unchecked(() -> withSlot(exchange, groups, use)), exchange.pool());
    }

    /** Like {@link #answer}, for a request that deletes or restores the groups that it finds. */
    <T> CompletableFuture<T> find(Exchange exchange, String action, Function<Groups, T> search) {
        CompletableFuture<T> found = new CompletableFuture<>();
        return answerFromAll(exchange, (groups, out) -> {
                    logIfDenied(exchange, action, groups);
                    found.complete(search.apply(AccessControl.permitted(exchange, groups, Right.DELETE)));
                })
                .thenCompose(done -> found);
    }

    private static void logIfDenied(Exchange exchange, String action, Groups groups) {
        Permissions client = AccessControl.permissions(exchange, groups);
        if (client.denialForAny(Right.DELETE).isPresent()) {
            String query = String.valueOf(exchange.query());
            AuditLog.write(exchange.actor(), new AuditLog.Action(action, query), AuditLog.DENIED, 0);
        }
    }

    /** Returns the rights of the client by the view of this node. */
    Permissions permissions(Exchange exchange) {
        return AccessControl.permissions(exchange, reader.latest());
    }

    private void withSlot(Exchange exchange, Groups groups, Use use) throws IOException {
        try (SendingSlots.Slot slot = slots.take(exchange)) {
            memory.hold(groups, slot::abort, () -> use.of(groups, slot.out()));
        }
    }

    private static RequestException unavailable(Throwable cause) {
        if (cause instanceof ReadUnavailableException) {
            return new RequestException(503, String.valueOf(cause.getMessage()));
        }
        throw new IllegalStateException("a read failed unexpectedly", cause);
    }
}
