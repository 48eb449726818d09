package dev.quorumgate.common.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the machine's users may call a loopback port without TLS. Such a port would otherwise let every
 * local account bypass the passwords and access rules of the HTTP port. Root and the node's own user are always
 * admitted, because they can read the data directory anyway. Thread-safe.
 */
public final class LocalCallers {
    public static final LocalCallers EVERYONE = new LocalCallers(Optional::empty);

    private static final long ROOT = 0;

    /** The kernel can skip a row while other sockets close. */
    private static final int LOOKUP_ATTEMPTS = 3;

    private final Supplier<Optional<Restriction>> restriction;
    private final SocketTable sockets = SocketTable.OF_THIS_PROCESS;

    /**
     * Why other users are rejected.
     *
     * @param admitsUnidentified whether a caller is admitted if Linux does not reveal whether it is the node's own user
     * @param commandError what their commands get instead of an authentication error, if waiting may help
     */
    public record Restriction(
            String reason, boolean admitsUnidentified, Optional<StatusRuntimeException> commandError) {
        public Restriction(String reason) {
            this(reason, false, Optional.empty());
        }
    }

    private enum Caller {
        PRIVILEGED,
        /** The node's own user in another container, or any account that the node's user namespace does not map. */
        UNIDENTIFIED,
        OTHER
    }

    /**
     * Creates the check.
     *
     * @param restriction supplies why other users are currently rejected, or empty if they are admitted
     */
    public LocalCallers(Supplier<Optional<Restriction>> restriction) {
        this.restriction = restriction;
    }

    /** Returns whether the check applies to a plaintext port at this address. Only Linux reveals who connects. */
    public boolean appliesTo(InetSocketAddress listener) {
        return !listener.isUnresolved() && listener.getAddress().isLoopbackAddress() && sockets.exists();
    }

    /** Returns the check for the calls of one connection. */
    public Connection forConnection(@Nullable SocketAddress client, @Nullable SocketAddress server) {
        return new Connection(client, server);
    }

    /** Looks up the client's user once, and only if it matters, because that reads the list of all sockets. */
    public final class Connection {
        private final @Nullable SocketAddress client;
        private final @Nullable SocketAddress server;
        private final AtomicReference<@Nullable Caller> caller = new AtomicReference<>();

        private Connection(@Nullable SocketAddress client, @Nullable SocketAddress server) {
            this.client = client;
            this.server = server;
        }

        /** Returns why the next call of a member is rejected, or empty if it is admitted. */
        public Optional<String> findRejection() {
            return findRestriction().map(this::describe);
        }

        /** Returns the error for the next call to the admin port, or empty if it is admitted. */
        Optional<StatusRuntimeException> findError(boolean isCommand) {
            return findRestriction()
                    .map(found -> found.commandError
                            .filter(any -> isCommand)
                            .orElseGet(() -> Status.UNAUTHENTICATED
                                    .withDescription(describe(found))
                                    .asRuntimeException()));
        }

        private Optional<Restriction> findRestriction() {
            return caller.get() == Caller.PRIVILEGED
                    ? Optional.empty()
                    : restriction.get().filter(found -> !isAdmittedDespite(found));
        }

        private boolean isAdmittedDespite(Restriction found) {
            Caller current = caller.updateAndGet(known -> known == null ? lookUp() : known);
            return current == Caller.PRIVILEGED || (current == Caller.UNIDENTIFIED && found.admitsUnidentified);
        }

        private String describe(Restriction found) {
            return "only root and the node's own user may use this port, because " + found.reason
                    + (caller.get() == Caller.UNIDENTIFIED
                            ? "; its user namespace hides who calls from outside its container, so call from inside"
                            : "; use sudo")
                    + ", or give the node certificates with --cluster.tls-dir";
        }

        /** Returns null if the lookup fails, so that a lack of file descriptors does not lock a member out for good. */
        private @Nullable Caller lookUp() {
            if (!(client instanceof InetSocketAddress from) || !(server instanceof InetSocketAddress to)) {
                return Caller.OTHER;
            }
            try {
                for (int i = 0; i < LOOKUP_ATTEMPTS; i++) {
                    Optional<SocketTable.Socket> socket = sockets.findClient(from, to);
                    if (socket.isPresent()) {
                        return identifyOwner(socket.get());
                    }
                }
                return null;
            } catch (IOException e) {
                return null;
            }
        }

        private Caller identifyOwner(SocketTable.Socket socket) throws IOException {
            if (socket.user() != ROOT && socket.user() != sockets.readUser()) {
                return Caller.OTHER;
            }
            return !sockets.isAmbiguous(socket.user()) || sockets.isOpenInOwnProcess(socket)
                    ? Caller.PRIVILEGED
                    : Caller.UNIDENTIFIED;
        }
    }
}
