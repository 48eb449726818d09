package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.ratis.RatisPeers;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.cluster.raft.workaround.VoteFile;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;

/** Read-only access to the Ratis files in a stopped node's data directory. */
public final class OfflineRaftStorage {
    private final Path groupDirectory;
    private final Path liveDirectory;

    private OfflineRaftStorage(Path groupDirectory, Path liveDirectory) {
        this.groupDirectory = groupDirectory;
        this.liveDirectory = liveDirectory;
    }

    /** Returns the Raft storage of the given cluster within a data directory. The files need not exist. */
    public static OfflineRaftStorage of(Path storage, String clusterId) {
        return new OfflineRaftStorage(
                DataLayout.raftGroupDirectory(storage, clusterId), DataLayout.liveStoreDirectory(storage));
    }

    /**
     * Returns the directory of the live RocksDB database, which is recreated from a snapshot at each startup and is not
     * needed while the node is stopped.
     */
    public Path liveStoreDirectory() {
        return liveDirectory;
    }

    /** Returns the node's persisted Raft term, or empty if the vote file is missing or invalid. */
    public OptionalLong readTerm() throws IOException {
        Path file = logDirectory().resolve(VoteFile.FILE_NAME);
        if (!Files.exists(file)) {
            return OptionalLong.empty();
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
            return OptionalLong.of(Long.parseLong(properties.getProperty("term", "")));
        } catch (IllegalArgumentException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns all snapshots, newest first. */
    public List<SnapshotDirectory> snapshots() throws IOException {
        return SnapshotRoot.list(groupDirectory);
    }

    /** Returns the cluster membership as of the last applied entry. The log may contain a newer configuration. */
    public Optional<ClusterConfiguration> appliedConfiguration() throws IOException {
        return StoredConfiguration.read(groupDirectory);
    }

    /**
     * Returns the log's last configuration entry that is known to have been applied, or empty if a snapshot may cover a
     * newer configuration.
     */
    Optional<LogEntryProto> lastAppliedConfigurationInLog() throws IOException {
        long snapshotIndex = newestSnapshotPosition().index();
        return openLog().scan().lastIntact().index() < snapshotIndex
                ? Optional.empty()
                : openLog()
                        .findLastConfiguration(
                                Math.max(snapshotIndex, new AppliedIndexFile(groupDirectory).readIndex()));
    }

    /** Returns the term of the last entry in the log or in a snapshot. */
    public long lastTerm() throws IOException {
        return Math.max(
                openLog().scan().lastIntact().term(), newestSnapshotPosition().term());
    }

    LogPosition newestSnapshotPosition() throws IOException {
        return snapshots().stream().map(SnapshotDirectory::position).findFirst().orElse(LogPosition.START);
    }

    /**
     * Returns the highest log index that this node is known to have applied, and therefore stored, or -1 if unknown.
     * For versions that did not record the applied index, the stored configuration is the only evidence. It counts only
     * in a single-member cluster, because the leader of a larger cluster also sends configurations that are ahead of
     * the log.
     */
    public long knownAppliedIndex(NodeId self) throws IOException {
        return Math.max(new AppliedIndexFile(groupDirectory).readIndex(), singleMemberConfigIndex(self));
    }

    private long singleMemberConfigIndex(NodeId self) throws IOException {
        return appliedConfiguration()
                .filter(members -> members.formerVoters().isEmpty()
                        && members.allMembers().stream()
                                .map(Member::id)
                                .toList()
                                .equals(List.of(self)))
                .map(ClusterConfiguration::index)
                .orElse(-1L);
    }

    /** Returns the error message for a log that ends before an entry that the node has already applied. */
    public static String missingTailMessage(long storedIndex, long appliedIndex) {
        return "the log ends with entry " + storedIndex + ", but this node has applied entry " + appliedIndex
                + "; a log segment is missing or empty";
    }

    /** Returns whether any log segment is non-empty. */
    boolean hasLog() throws IOException {
        return !openLog().isEmpty();
    }

    public OfflineLog openLog() throws IOException {
        return OfflineLog.of(logDirectory());
    }

    static ClusterConfiguration toConfiguration(LogEntryProto entry) {
        List<RaftPeer> voters =
                ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getPeersList());
        List<RaftPeer> nonVoters =
                ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getListenersList());
        List<RaftPeer> formerVoters =
                ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getOldPeersList());
        return new ClusterConfiguration(
                entry.getIndex(),
                RatisPeers.toMembers(voters),
                RatisPeers.toMembers(nonVoters),
                RatisPeers.toMembers(formerVoters));
    }

    private Path logDirectory() {
        return DataLayout.logDirectory(groupDirectory);
    }
}
