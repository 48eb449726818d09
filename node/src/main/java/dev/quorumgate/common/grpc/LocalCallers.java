package dev.quorumgate.common.grpc;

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

    private final Supplier<Optional<String>> restriction;
    private final SocketTable sockets = SocketTable.OF_THIS_PROCESS;

    /**
     * Creates the check.
     *
     * @param restriction supplies why other users are currently rejected, or empty if they are admitted
     */
    public LocalCallers(Supplier<Optional<String>> restriction) {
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
        private final AtomicReference<@Nullable Boolean> isPrivileged = new AtomicReference<>();

        private Connection(@Nullable SocketAddress client, @Nullable SocketAddress server) {
            this.client = client;
            this.server = server;
        }

        /** Returns why the next call is rejected, or empty if it is admitted. */
        public Optional<String> findRejection() {
            return Boolean.TRUE.equals(isPrivileged.get())
                    ? Optional.empty()
                    : restriction
                            .get()
                            .filter(any -> !Boolean.TRUE.equals(
                                    isPrivileged.updateAndGet(known -> known == null ? lookUp() : known)))
                            .map(reason -> "only root and the node's own user may use this port, because " + reason
                                    + "; use sudo, or give the node certificates with --cluster.tls-dir");
        }

        /** Returns null if the lookup fails, so that a lack of file descriptors does not lock a member out for good. */
        private @Nullable Boolean lookUp() {
            if (!(client instanceof InetSocketAddress from) || !(server instanceof InetSocketAddress to)) {
                return false;
            }
            try {
                for (int i = 0; i < LOOKUP_ATTEMPTS; i++) {
                    Optional<Long> user = sockets.findClientUser(from, to);
                    if (user.isPresent()) {
                        return user.get() == ROOT || user.get() == sockets.readUser();
                    }
                }
                return null;
            } catch (IOException e) {
                return null;
            }
        }
    }
}
