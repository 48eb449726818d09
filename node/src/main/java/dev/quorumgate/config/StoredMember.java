package dev.quorumgate.config;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.logfile.StoredConfiguration;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The member name and host recorded in a data directory.
 *
 * @param host the host at which other members reach this member, or empty if the host is unknown or a loopback address
 */
record StoredMember(String name, Optional<String> host) {

    /** Reads the stored member without locking the data directory. Returns empty if the directory has no data. */
    static Optional<StoredMember> readFrom(Path storage) {
        return DataDirectory.peekIdentity(storage)
                .map(identity -> new StoredMember(identity.node(), readHost(storage, identity)));
    }

    private static Optional<String> readHost(Path storage, DataDirectory.Identity identity) {
        try {
            return StoredConfiguration.read(storage, identity.clusterId()).stream()
                    .flatMap(members -> members.allMembers().stream())
                    .filter(member -> member.id().equals(identity.id()))
                    .map(Member::host)
                    .filter(host -> !Member.isLoopback(host))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // startup reports the error when it opens the directory
        }
    }
}
