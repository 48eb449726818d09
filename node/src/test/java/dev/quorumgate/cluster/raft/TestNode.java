package dev.quorumgate.cluster.raft;

import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A single-node cluster that runs in the test's process. */
public final class TestNode implements Closeable {
    private static final long TIMEOUT_SECONDS = 30;

    private final Path storage;
    private final RaftNode node;
    private final long snapshotEntries;

    private TestNode(Path storage, RaftNode node, long snapshotEntries) {
        this.snapshotEntries = snapshotEntries;
        this.storage = storage;
        this.node = node;
    }

    /** Starts node n1 on a new or existing data directory. */
    public static TestNode start(Path storage, UUID clusterId, long snapshotEntries) throws IOException {
        return start(storage, clusterId, snapshotEntries, new AllowAllAdmission());
    }

    static TestNode start(Path storage, UUID clusterId, long snapshotEntries, WriteAdmission admission)
            throws IOException {
        RaftSettings settings = new TestSettings(TestSettings.member("n1"), storage)
                .snapshotEntries(snapshotEntries)
                .build();
        RaftNode node = new RaftNode(
                settings,
                new NoPeers(),
                Clock.systemUTC(),
                (fault, detail) -> {},
                admission,
                unloaded -> {},
                () -> "starting");
        node.start(clusterId);
        return new TestNode(storage, node, snapshotEntries);
    }

    /**
     * Appends seeded random commands, one per entry. Waits for each snapshot that becomes due, so that snapshot indexes
     * are deterministic.
     */
    public void appendRandomCommands(int seed, int batches) throws Exception {
        for (Batch batch : new RandomLog(seed, 20).generateBatches(batches)) {
            for (Command command : batch.commands()) {
                node.commandLog().append(command).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (isSnapshotDue()) {
                    await().until(() -> !isSnapshotDue());
                }
            }
        }
    }

    private boolean isSnapshotDue() {
        return node.latestView().position().appliedIndex() - snapshotIndex() >= snapshotEntries;
    }

    ProposeResult propose(Proposal proposal) throws Exception {
        read(); // waits for the election
        return node.propose(proposal, Duration.ZERO).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    public StateView read() throws Exception {
        return node.readLinearizable().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    public CompletableFuture<Outcome> append(Command command) {
        return node.commandLog().append(command);
    }

    public long takeSnapshot() throws Exception {
        return node.takeSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS)).get();
    }

    public RaftStatus status() {
        return node.status().orElseThrow();
    }

    public long snapshotIndex() {
        return status().snapshotIndex();
    }

    /**
     * Copies the data directory of the running node, to simulate a power failure while idle. Retries if files change
     * during the copy, because a snapshot may still be in progress.
     */
    public void copyDataDirectory(Path target) throws IOException {
        while (!tryConsistentCopy(target)) {
            WorkingCopy.deleteRecursively(target);
        }
    }

    private boolean tryConsistentCopy(Path target) throws IOException {
        Map<Path, LiveFiles.FileInfo> files = LiveFiles.list(storage);
        for (Path file : files.keySet()) {
            Path copy = target.resolve(storage.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            try {
                Files.copy(file, copy);
            } catch (NoSuchFileException e) {
                return false;
            }
        }
        return LiveFiles.list(storage).equals(files);
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
