package dev.quorumgate.gateway.request;

import com.google.common.hash.Hashing;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Grant;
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
 * The client and context of one request, independent of the protocol.
 *
 * @param isOperator true if the client uses the admin port, which grants all permissions and has separate memory and
 *     thread limits
 * @param userNames the basic auth user, or the names in a verified certificate. For an anonymous client, {@link
 *     Grant#UNAUTHENTICATED} if the node has passwords, and otherwise empty
 * @param hasOldPassword true if the password matches one of the user's hashes other than the first
 * @param actor the client's name and address, as shown in the audit log
 * @param idempotencyKey identifies retries of this request
 * @param waitTimes supplies how long the request has waited so far
 * @param isDisconnected tests whether the client has closed its connection; thread-safe and non-blocking
 * @param executor resumes the request after a wait, because the thread that ends the wait is shared by all clients
 */
public record Client(
        boolean isOperator,
        List<String> userNames,
        boolean hasOldPassword,
        Actor actor,
        RequestLine request,
        Optional<UUID> idempotencyKey,
        Supplier<WaitTimes> waitTimes,
        BooleanSupplier isDisconnected,
        Executor executor) {
    /**
     * How long a request has waited on this node. Both durations count toward dropping the request if its client
     * disconnects.
     *
     * @param queueWait the time queued behind other writes to the Raft log
     * @param memoryWait the time spent waiting for body memory, which is unrelated to the log and does not count toward
     *     the log's timeout
     */
    public record WaitTimes(Duration queueWait, Duration memoryWait) {
        public static final WaitTimes NONE = new WaitTimes(Duration.ZERO, Duration.ZERO);
    }

    /** Creates a client with all permissions, for the admin port or the node itself. */
    public static Client forOperator(Actor actor) {
        return forOperator(actor, RequestLine.NONE, Optional.empty());
    }

    public static Client forOperator(Actor actor, RequestLine request, Optional<UUID> idempotencyKey) {
        // On a small machine, CompletableFuture starts a thread per task if it is given the common pool directly.
        Executor executor = task -> ForkJoinPool.commonPool().execute(task);
        return new Client(
                true, List.of(), false, actor, request, idempotencyKey, () -> WaitTimes.NONE, () -> false, executor);
    }

    /** Hashes an idempotency key, so that keys of any length take the same space. Returns empty for an empty key. */
    public static Optional<UUID> hashIdempotencyKey(String key) {
        if (key.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer hash = ByteBuffer.wrap(
                Hashing.sha256().hashString(key, StandardCharsets.UTF_8).asBytes());
        return Optional.of(new UUID(hash.getLong(), hash.getLong()));
    }

    /** Returns this client's permissions under the state view's access rules. */
    public Permissions permissions(StateView view) {
        return isOperator ? Permissions.ALL : Permissions.of(view.rules().document(), userNames);
    }

    /**
     * Wraps a command with the user names and idempotency key that the state machine needs to check permissions and
     * detect retries.
     */
    public Command attachIdentity(Command command) {
        if (!isOperator) {
            return new Command.Request(command, userNames, idempotencyKey);
        }
        return command instanceof Command.Push push && idempotencyKey.isPresent()
                ? new Command.KeyedPush(push, idempotencyKey.get())
                : command;
    }

    /** Returns the client's address as {@code host:port}. */
    public String remoteAddress() {
        return actor.source();
    }
}
