package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory in which Ratis collects snapshots from the leader, with a subdirectory for each transfer. Thread-safe.
 */
public final class IncomingSnapshots {
    private final Path directory;

    IncomingSnapshots(Path directory) throws IOException {
        this.directory = directory;
        WorkingCopy.deleteRecursively(directory); // no transfer survives a restart
    }

    /** Deletes the files of interrupted transfers. The newest transfer may still be running. */
    public synchronized void deleteInterruptedTransfers() throws IOException {
        for (Path transfer : listTransfers().stream().skip(1).toList()) {
            WorkingCopy.deleteRecursively(transfer);
        }
    }

    /**
     * Syncs and verifies the snapshot that has just been received, and deletes it on failure. Ratis checks only that
     * the files match the leader's files, which may themselves be corrupt.
     */
    synchronized LogPosition verifyAndSyncNewest() throws IOException {
        try {
            Path transfer = listTransfers().get(0);
            SnapshotDirectory snapshot = SnapshotDirectory.list(transfer).stream()
                    .findFirst()
                    .orElseThrow(() -> new IOException("it has no files"));
            DurableFile.syncRecursively(directory); // first, so that the verification reads what the disk has stored
            ReadOnlyStore.verify(snapshot.path(), snapshot.position().index());
            return snapshot.position();
        } catch (IOException e) {
            WorkingCopy.deleteRecursively(directory);
            throw new IOException("discarded a snapshot from the leader: " + e.getMessage(), e);
        }
    }

    /** Returns the directories of all snapshot transfers, newest first. */
    private List<Path> listTransfers() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.sorted(Comparator.comparingLong(each -> -each.toFile().lastModified()))
                    .toList();
        }
    }
}
