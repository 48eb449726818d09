package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Provides thread-safe access to this node's identity and the other members' data directory IDs. The identity is cached
 * in memory, and every change is written to disk.
 */
public final class NodeIdentity {
    private final DataDirectory directory;
    private DataDirectory.Identity identity;

    public NodeIdentity(DataDirectory directory, DataDirectory.Identity identity) {
        this.directory = directory;
        this.identity = identity;
    }

    public synchronized DataDirectory.Identity get() {
        return identity;
    }

    public Path directory() {
        return directory.path();
    }

    public String clusterId() {
        return get().clusterId();
    }

    /** Applies a change to the identity, and persists the result before returning. */
    public synchronized void become(UnaryOperator<DataDirectory.Identity> change) throws IOException {
        DataDirectory.Identity next = change.apply(identity);
        if (!next.equals(identity)) {
            directory.mark(next);
            identity = next;
        }
    }

    /** Returns the recorded data directory IDs of the other members, by member name. */
    public synchronized Map<String, String> knownMembers() throws IOException {
        return directory.knownMembers();
    }

    /** Durably records another member's data directory ID. */
    public synchronized void rememberMember(String name, String incarnation) throws IOException {
        directory.rememberMember(name, incarnation);
    }
}
