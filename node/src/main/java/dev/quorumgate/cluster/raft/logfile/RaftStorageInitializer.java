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
 * Creates the Ratis files in a data directory before the node's first startup. A directory initialized from a snapshot
 * contains the term, the membership and the snapshot, but no log. To Ratis, the log appears to have been purged up to
 * the snapshot.
 *
 * <p>The directories of all initial members must have the same term and index, because followers accept the leader's
 * first entry only if it directly follows their snapshot.
 */
public final class RaftStorageInitializer {
    /** The file that Ratis locks while it runs. */
    private static final String LOCK_FILE = "in_use.lock";

    private RaftStorageInitializer() {}

    /** Writes the files of a snapshot to a directory that does not exist yet. */
    public interface SnapshotSource {
        void writeTo(Path target) throws IOException;
    }

    /**
     * Durably initializes the Raft storage in the data directory {@code storage} from a snapshot.
     *
     * @param members the initial voters
     * @param term the term of the snapshot's last entry, which is at {@code index}
     */
    public static void initializeFromSnapshot(
            Path storage, UUID clusterId, InitialMembers members, long term, long index, SnapshotSource snapshot)
            throws IOException {
        Path groupDirectory = DataLayout.raftGroupDirectory(storage, clusterId.toString());
        Files.createDirectories(groupDirectory);
        formatStorage(groupDirectory, term);
        new AppliedIndexFile(groupDirectory).allowEmptyLog();
        writeConfiguration(
                DataLayout.logDirectory(groupDirectory).resolve(StoredConfiguration.FILE_NAME), members, term, index);
        Path target = SnapshotDirectory.of(DataLayout.snapshotsDirectory(groupDirectory), term, index)
                .path();
        snapshot.writeTo(target);
        syncDirectories(storage, groupDirectory);
    }

    /** Durably initializes empty Raft storage, with term 0 and no vote. */
    static void initializeEmpty(Path storage, UUID clusterId) throws IOException {
        Path groupDirectory = DataLayout.raftGroupDirectory(storage, clusterId.toString());
        Files.createDirectories(groupDirectory);
        formatStorage(groupDirectory, 0);
        new AppliedIndexFile(groupDirectory).allowEmptyLog();
        syncDirectories(storage, groupDirectory);
    }

    /**
     * Syncs the Raft group directory recursively, and its parents non-recursively, because each parent may be a volume
     * root that contains unrelated files.
     */
    private static void syncDirectories(Path storage, Path groupDirectory) throws IOException {
        DurableFile.syncRecursively(groupDirectory);
        DurableFile.sync(DataLayout.raftDirectory(storage));
        DurableFile.sync(storage);
    }

    private static void formatStorage(Path groupDirectory, long term) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(groupDirectory.toFile())
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build()) {
            storage.initialize();
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf("")));
        }
        Files.deleteIfExists(groupDirectory.resolve(LOCK_FILE));
    }

    static void writeConfiguration(Path file, InitialMembers members, long term, long index) throws IOException {
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        for (Member member : members.members()) {
            voters.addPeers(RatisPeers.toRaftPeer(member).getRaftPeerProto());
        }
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(voters)
                .build();
        DurableFile.replace(file, entry.toByteArray());
    }
}
