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
    public synchronized void update(UnaryOperator<DataDirectory.Identity> change) throws IOException {
        DataDirectory.Identity updated = change.apply(identity);
        if (!updated.equals(identity)) {
            directory.writeIdentity(updated);
            identity = updated;
        }
    }

    /** Returns the recorded data directory IDs of the other members, by member name. */
    public synchronized Map<String, String> readMemberDirectoryIds() throws IOException {
        return directory.readMemberDirectoryIds();
    }

    /** Durably records another member's data directory ID. */
    public synchronized void recordMemberDirectoryId(String name, String incarnation) throws IOException {
        directory.recordMemberDirectoryId(name, incarnation);
    }
}
