package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.snapshot.PinnedSnapshot;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes backups from a local snapshot while the node keeps serving. A backup includes every acknowledged write, unless
 * the caller allows stale data.
 */
public final class NodeBackups implements BackupSource {
    private static final Logger logger = LoggerFactory.getLogger(NodeBackups.class);

    /** How long a backup that may be stale waits for a new snapshot. */
    private static final Duration STALE_AFTER = Duration.ofSeconds(30);

    private final String nodeName;
    private final String version;
    private final RaftNode raft;
    private final Clock clock;

    public NodeBackups(String nodeName, String version, RaftNode raft, Clock clock) {
        this.nodeName = nodeName;
        this.version = version;
        this.raft = raft;
        this.clock = clock;
    }

    @Override
    public long writeTo(OutputStream out, boolean allowStale) throws NodeException, IOException, InterruptedException {
        Optional<String> divergence = raft.divergence();
        if (divergence.isPresent()) {
            throw new NodeException(divergence.get() + "; back up another member");
        }
        if (!allowStale) {
            awaitAcknowledgedWrites();
        }
        long startNanos = System.nanoTime();
        try (PinnedSnapshot snapshot =
                raft.pinSnapshot(allowStale ? STALE_AFTER : raft.snapshotTimeout(), allowStale)) {
            BackupWriter writer = new BackupWriter(out, buildManifest(snapshot));
            RecordCursor records = snapshot.records();
            while (records.next()) {
                writer.addRecord(records.key(), records.value());
            }
            writer.finish();
            logger.atInfo()
                    .addKeyValue("index", snapshot.metadata().position().appliedIndex())
                    .addKeyValue("groups", snapshot.groupCount())
                    .addKeyValue(
                            "millis",
                            Duration.ofNanos(System.nanoTime() - startNanos).toMillis())
                    .log("read a snapshot for a backup");
            return snapshot.groupCount();
        }
    }

    private void awaitAcknowledgedWrites() throws NoQuorumException, InterruptedException {
        try {
            raft.readLinearizable().get();
        } catch (ExecutionException e) {
            String reason = e.getCause() == null
                    ? e.toString()
                    : String.valueOf(e.getCause().getMessage());
            throw new NoQuorumException(
                    reason + "; use --allow-stale to back up this node's local state",
                    raft.configuration().voters().size(),
                    List.of());
        }
    }

    private BackupManifest buildManifest(PinnedSnapshot snapshot) {
        ReadOnlyStore.Metadata metadata = snapshot.metadata();
        StateView.Position position = metadata.position();
        return new BackupManifest(
                metadata.clusterId(),
                nodeName,
                new BackupManifest.Position(
                        metadata.appliedTerm(),
                        position.appliedIndex(),
                        position.sequence(),
                        position.timeNanos(),
                        position.stateHash()),
                snapshot.groupCount(),
                snapshot.seriesCount(),
                clock.instant(),
                version,
                metadata.formatVersion(),
                raft.configuration().allMembers().stream().map(Member::toString).toList());
    }
}
