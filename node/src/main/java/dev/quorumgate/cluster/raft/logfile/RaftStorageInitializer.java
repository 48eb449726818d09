package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.ratis.RatisPeers;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;

/**
 * Creates Ratis's part of a data directory before its first start. A directory that begins with a snapshot has the term, the
 * members, the snapshot, and no log. For Ratis, it looks like a log that was deleted because the snapshot contains
 * everything.
 *
 * <p>The directories of all first members must have the same term and index. A leader's first entry follows these, and the
 * others accept it only if their own snapshot is at the same place.
 */
public final class RaftStorageInitializer {
    /** The file that Ratis locks while it runs. */
    private static final String LOCK = "in_use.lock";

    private RaftStorageInitializer() {}

    /** Writes the files of a snapshot to a directory that does not exist yet. */
    public interface Snapshot {
        void writeTo(Path target) throws IOException;
    }

    /**
     * Writes everything that Ratis needs to the data directory {@code storage}, durably.
     *
     * @param members the voters
     * @param term of the entry with the index {@code index}, the last one in the snapshot
     */
    public static void write(
            Path storage, UUID clusterId, InitialMembers members, long term, long index, Snapshot snapshot)
            throws IOException {
        Path group = DataLayout.group(storage, clusterId.toString());
        Files.createDirectories(group);
        format(group, term);
        new AppliedIndexFile(group).allowEmptyLog();
        writeConfiguration(DataLayout.current(group).resolve(StoredConfiguration.NAME), members, term, index);
        Path target =
                SnapshotDirectory.of(DataLayout.snapshots(group), term, index).path();
        snapshot.writeTo(target);
        sync(storage, group);
    }

    /** Writes the term and the vote of a node that has not voted yet, durably. */
    static void writeEmpty(Path storage, UUID clusterId) throws IOException {
        Path group = DataLayout.group(storage, clusterId.toString());
        Files.createDirectories(group);
        format(group, 0);
        new AppliedIndexFile(group).allowEmptyLog();
        sync(storage, group);
    }

    /** Each directory above the group may be the root of a volume, which has files of others. */
    private static void sync(Path storage, Path group) throws IOException {
        DurableFile.syncAll(group);
        DurableFile.sync(DataLayout.raft(storage));
        DurableFile.sync(storage);
    }

    private static void format(Path group, long term) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build()) {
            storage.initialize();
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf("")));
        }
        Files.deleteIfExists(group.resolve(LOCK));
    }

    static void writeConfiguration(Path file, InitialMembers members, long term, long index) throws IOException {
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        for (Member member : members.all()) {
            voters.addPeers(RatisPeers.ratis(member).getRaftPeerProto());
        }
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(voters)
                .build();
        DurableFile.replace(file, entry.toByteArray());
    }
}
