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
    private final Path group;
    private final Path live;

    private OfflineRaftStorage(Path group, Path live) {
        this.group = group;
        this.live = live;
    }

    /** Returns the Raft storage of the given cluster within a data directory. The files need not exist. */
    public static OfflineRaftStorage in(Path storage, String clusterId) {
        return new OfflineRaftStorage(DataLayout.group(storage, clusterId), DataLayout.live(storage));
    }

    /**
     * Returns the directory of the live RocksDB database, which is recreated from a snapshot at each startup and is not
     * needed while the node is stopped.
     */
    public Path live() {
        return live;
    }

    /** Returns the node's persisted Raft term, or empty if the vote file is missing or invalid. */
    public OptionalLong term() throws IOException {
        Path file = current().resolve(VoteFile.NAME);
        if (!Files.exists(file)) {
            return OptionalLong.empty();
        }
        Properties lines = new Properties();
        try (Reader text = Files.newBufferedReader(file)) {
            lines.load(text);
            return OptionalLong.of(Long.parseLong(lines.getProperty("term", "")));
        } catch (IllegalArgumentException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns all snapshots, newest first. */
    public List<SnapshotDirectory> snapshots() throws IOException {
        Path all = DataLayout.snapshots(group);
        return Files.isDirectory(all) ? SnapshotDirectory.in(all) : List.of();
    }

    /** Returns the cluster membership as of the last applied entry. The log may contain a newer configuration. */
    public Optional<ClusterConfiguration> appliedConfiguration() throws IOException {
        return StoredConfiguration.read(group);
    }

    /**
     * Returns the log's last configuration entry that is known to have been applied, or empty if a snapshot may cover a
     * newer configuration.
     */
    Optional<LogEntryProto> lastAppliedConfigurationInLog() throws IOException {
        long snapshot = newestSnapshot().index();
        return log().check().last().index() < snapshot
                ? Optional.empty()
                : log().lastConfiguration(Math.max(snapshot, new AppliedIndexFile(group).index()));
    }

    /** Returns the term of the last entry in the log or in a snapshot. */
    public long lastTerm() throws IOException {
        return Math.max(log().check().last().term(), newestSnapshot().term());
    }

    private LogPosition newestSnapshot() throws IOException {
        return snapshots().stream().map(SnapshotDirectory::at).findFirst().orElse(LogPosition.START);
    }

    /**
     * Returns the highest log index that this node is known to have applied, and therefore stored, or -1 if unknown.
     * For versions that did not record the applied index, the stored configuration is the only evidence. It counts only
     * in a single-member cluster, because the leader of a larger cluster also sends configurations that are ahead of
     * the log.
     */
    public long lastProven(NodeId self) throws IOException {
        return Math.max(new AppliedIndexFile(group).index(), lastOwnConfiguration(self));
    }

    private long lastOwnConfiguration(NodeId self) throws IOException {
        return appliedConfiguration()
                .filter(members -> members.formerVoters().isEmpty()
                        && members.all().stream().map(Member::id).toList().equals(List.of(self)))
                .map(ClusterConfiguration::index)
                .orElse(-1L);
    }

    /** Returns the error message for a log that ends before an entry that the node has already applied. */
    public static String endMissing(long stored, long proven) {
        return "the log ends with entry " + stored + ", but this node has applied entry " + proven
                + "; a log segment is missing or empty";
    }

    /** Returns whether any log segment is non-empty. */
    boolean hasLog() throws IOException {
        return !log().isEmpty();
    }

    public OfflineLog log() throws IOException {
        return OfflineLog.in(current());
    }

    static ClusterConfiguration configuration(LogEntryProto entry) {
        List<RaftPeer> voters =
                ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getPeersList());
        List<RaftPeer> others =
                ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getListenersList());
        List<RaftPeer> former =
                ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getOldPeersList());
        return new ClusterConfiguration(
                entry.getIndex(), RatisPeers.members(voters), RatisPeers.members(others), RatisPeers.members(former));
    }

    private Path current() {
        return DataLayout.current(group);
    }
}
