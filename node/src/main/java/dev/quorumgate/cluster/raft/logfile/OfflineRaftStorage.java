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

/** Reads Ratis's files in the data directory of a stopped node, and never changes them. */
public final class OfflineRaftStorage {
    private final Path group;
    private final Path live;

    private OfflineRaftStorage(Path group, Path live) {
        this.group = group;
        this.live = live;
    }

    /** The part of a data directory that belongs to a cluster; it may not exist. */
    public static OfflineRaftStorage in(Path storage, String clusterId) {
        return new OfflineRaftStorage(DataLayout.group(storage, clusterId), DataLayout.live(storage));
    }

    /** The directory of the open database, which is created from a snapshot at each start and not needed in between. */
    public Path live() {
        return live;
    }

    /** The term of the node; empty if it is unknown. */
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

    /** All snapshots, the newest first. */
    public List<SnapshotDirectory> snapshots() throws IOException {
        Path all = DataLayout.snapshots(group);
        return Files.isDirectory(all) ? SnapshotDirectory.in(all) : List.of();
    }

    /** The members at the last applied entry; the log may have newer ones. */
    public Optional<ClusterConfiguration> appliedConfiguration() throws IOException {
        return StoredConfiguration.read(group);
    }

    /** The last configuration in the log that was certainly applied; empty if a snapshot may have a newer one. */
    Optional<LogEntryProto> lastAppliedConfigurationInLog() throws IOException {
        long snapshot = newestSnapshot().index();
        return log().check().last().index() < snapshot
                ? Optional.empty()
                : log().lastConfiguration(Math.max(snapshot, new AppliedIndexFile(group).index()));
    }

    /** The term of the last entry in the log or in a snapshot. */
    public long lastTerm() throws IOException {
        return Math.max(log().check().last().term(), newestSnapshot().term());
    }

    private LogPosition newestSnapshot() throws IOException {
        return snapshots().stream().map(SnapshotDirectory::at).findFirst().orElse(LogPosition.START);
    }

    /**
     * An entry that this node has certainly stored, because it was applied; -1 if there is no proof. Versions that did not
     * record the applied index leave a proof only in a cluster of one, because the leader of a larger cluster also sends
     * configurations that are ahead of the log.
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

    /** The message for a directory that ends before an entry that it certainly had. */
    public static String endMissing(long stored, long proven) {
        return "the log ends with entry " + stored + ", but this node has applied entry " + proven
                + "; a log segment is missing or empty";
    }

    /** Whether any segment of the log has content. */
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
