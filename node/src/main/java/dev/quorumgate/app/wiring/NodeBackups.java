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
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes backups from a local snapshot while the node keeps serving. A backup includes every acknowledged write, unless
 * the caller allows stale data.
 */
public final class NodeBackups implements BackupSource {
    private static final Logger logger = LoggerFactory.getLogger(NodeBackups.class);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    /** Allows one snapshot check at a time, because each check reads the whole store. */
    private final Semaphore check = new Semaphore(1);

    private final String node;
    private final String version;
    private final RaftNode raft;
    private final Clock clock;
    private final Consumer<String> damage;

    public NodeBackups(String node, String version, RaftNode raft, Clock clock, Consumer<String> damage) {
        this.node = node;
        this.version = version;
        this.raft = raft;
        this.clock = clock;
        this.damage = damage;
    }

    /** Returns whether a current snapshot can be read completely. Returns false if another check is in progress. */
    public boolean isReadable() {
        if (!check.tryAcquire()) {
            logger.info("a check of the newest snapshot is already in progress");
            return false;
        }
        try {
            writeTo(OutputStream.nullOutputStream(), true);
            return true;
        } catch (NodeException | IOException e) {
            logger.warn("a check of the newest snapshot failed", e);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            check.release();
        }
    }

    @Override
    public long writeTo(OutputStream out, boolean allowStale) throws NodeException, IOException, InterruptedException {
        if (!allowStale) {
            awaitEverythingAcknowledged();
        }
        long begun = System.nanoTime();
        try (PinnedSnapshot snapshot = raft.pinSnapshot(SNAPSHOT_TIMEOUT, allowStale)) {
            BackupWriter writer = new BackupWriter(out, manifest(snapshot));
            RecordCursor records = snapshot.records();
            while (records.next()) {
                writer.record(records.key(), records.value());
            }
            writer.finish();
            logger.atInfo()
                    .addKeyValue("index", snapshot.about().position().appliedIndex())
                    .addKeyValue("groups", snapshot.groups())
                    .addKeyValue(
                            "millis",
                            Duration.ofNanos(System.nanoTime() - begun).toMillis())
                    .log("read a snapshot for a backup or a check");
            return snapshot.groups();
        } catch (CorruptStoreException e) {
            damage.accept(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private void awaitEverythingAcknowledged() throws NoQuorumException, InterruptedException {
        try {
            raft.linearizable().get();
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

    private BackupManifest manifest(PinnedSnapshot snapshot) {
        ReadOnlyStore.About about = snapshot.about();
        StateView.Position position = about.position();
        return new BackupManifest(
                about.clusterId(),
                node,
                new BackupManifest.Position(
                        about.appliedTerm(),
                        position.appliedIndex(),
                        position.sequence(),
                        position.timeNanos(),
                        position.stateHash()),
                snapshot.groups(),
                snapshot.series(),
                clock.instant(),
                version,
                about.formatVersion(),
                raft.configuration().all().stream().map(Member::toString).toList());
    }
}
