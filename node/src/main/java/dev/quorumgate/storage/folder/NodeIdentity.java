package dev.quorumgate.storage.folder;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The identity of this node, and the data folders by which it knows the other members. Kept in memory and on disk. Thread-safe. */
public final class NodeIdentity {
    private final DataDirectory folder;
    private DataDirectory.Identity identity;

    public NodeIdentity(DataDirectory folder, DataDirectory.Identity identity) {
        this.folder = folder;
        this.identity = identity;
    }

    public synchronized DataDirectory.Identity get() {
        return identity;
    }

    public Path folder() {
        return folder.path();
    }

    public String clusterId() {
        return get().clusterId();
    }

    /** Changes the identity. It is on the disk when this returns. */
    public synchronized void become(UnaryOperator<DataDirectory.Identity> change) throws IOException {
        DataDirectory.Identity next = change.apply(identity);
        if (!next.equals(identity)) {
            folder.mark(next);
            identity = next;
        }
    }

    /** Like {@link DataDirectory#knownMembers}. */
    public synchronized Map<String, String> knownMembers() throws IOException {
        return folder.knownMembers();
    }

    /** Like {@link DataDirectory#rememberMember}. */
    public synchronized void rememberMember(String name, String incarnation) throws IOException {
        folder.rememberMember(name, incarnation);
    }
}
