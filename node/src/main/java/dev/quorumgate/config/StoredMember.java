package dev.quorumgate.config;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.logfile.StoredConfiguration;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The member whose data a directory has.
 *
 * @param host at which the other members know it; empty if they know none, or only a loopback address
 */
record StoredMember(String name, Optional<String> host) {

    /** Reads a directory without taking its lock. The result is empty for a directory without data. */
    static Optional<StoredMember> in(Path storage) {
        return DataDirectory.identityIn(storage)
                .map(identity -> new StoredMember(identity.node(), host(storage, identity)));
    }

    private static Optional<String> host(Path storage, DataDirectory.Identity identity) {
        try {
            return StoredConfiguration.read(storage, identity.clusterId()).stream()
                    .flatMap(members -> members.all().stream())
                    .filter(member -> member.id().equals(identity.id()))
                    .map(Member::host)
                    .filter(host -> !Member.isLoopback(host))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // a start reports that when it opens the directory
        }
    }
}
