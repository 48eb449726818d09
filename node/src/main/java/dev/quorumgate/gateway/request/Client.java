package dev.quorumgate.gateway.request;

import dev.quorumgate.common.text.Sha256;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The sender of one request, whatever its protocol is.
 *
 * @param isOperator whether it uses the admin port, which has all rights, and its own limits on memory and threads
 * @param userNames the user of the password, or the names in a verified certificate; empty for an anonymous client
 * @param actor its name and address, as the audit log shows them
 * @param idempotencyKey marks the retries of this request
 * @param waited how long the request has waited so far
 * @param isGone whether it has closed its connection; any thread may ask, and does not wait
 * @param executor continues the request after a wait. The thread that ends the wait serves all clients
 */
public record Client(
        boolean isOperator,
        List<String> userNames,
        Actor actor,
        RequestLine request,
        Optional<UUID> idempotencyKey,
        Supplier<Waited> waited,
        BooleanSupplier isGone,
        Executor executor) {
    /**
     * The waits of a request on this node. Both make it late.
     *
     * @param forTurn behind requests that the log had to store
     * @param forMemory behind the bodies of other clients. That says nothing about the log, so it does not count for its timeout
     */
    public record Waited(Duration forTurn, Duration forMemory) {
        public static final Waited NONE = new Waited(Duration.ZERO, Duration.ZERO);
    }

    /** A client of the admin port, or the node itself. */
    public static Client operator(Actor actor) {
        return operator(actor, RequestLine.NONE, Optional.empty());
    }

    public static Client operator(Actor actor, RequestLine request, Optional<UUID> idempotencyKey) {
        // Given the common pool itself, a future on a small machine starts a thread for each task.
        Executor executor = task -> ForkJoinPool.commonPool().execute(task);
        return new Client(true, List.of(), actor, request, idempotencyKey, () -> Waited.NONE, () -> false, executor);
    }

    /** Returns a hash, so that keys of any length take the same room. */
    public static Optional<UUID> hashOfKey(String key) {
        if (key.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(key.getBytes(StandardCharsets.UTF_8)));
        return Optional.of(new UUID(hash.getLong(), hash.getLong()));
    }

    /** The rights of this client under the rules of a view. */
    public Permissions permissions(StateView view) {
        return isOperator ? Permissions.ALL : Permissions.of(view.rules().document(), userNames);
    }

    /** Adds what the state machine needs to check the rights, and to recognize a retry. */
    public Command signed(Command command) {
        if (!isOperator) {
            return new Command.Request(command, userNames, idempotencyKey);
        }
        return command instanceof Command.Push push && idempotencyKey.isPresent()
                ? new Command.KeyedPush(push, idempotencyKey.get())
                : command;
    }

    /** Its address, {@code host:port}. */
    public String source() {
        return actor.source();
    }
}
