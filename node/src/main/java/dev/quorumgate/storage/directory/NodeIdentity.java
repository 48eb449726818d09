package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The identity of this node, and the data directories by which it knows the other members. Kept in memory and on disk. Thread-safe. */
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

    /** Changes the identity. It is on the disk when this returns. */
    public synchronized void become(UnaryOperator<DataDirectory.Identity> change) throws IOException {
        DataDirectory.Identity next = change.apply(identity);
        if (!next.equals(identity)) {
            directory.mark(next);
            identity = next;
        }
    }

    /** Like {@link DataDirectory#knownMembers}. */
    public synchronized Map<String, String> knownMembers() throws IOException {
        return directory.knownMembers();
    }

    /** Like {@link DataDirectory#rememberMember}. */
    public synchronized void rememberMember(String name, String incarnation) throws IOException {
        directory.rememberMember(name, incarnation);
    }
}
