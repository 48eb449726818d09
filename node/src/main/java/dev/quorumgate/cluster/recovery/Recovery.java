package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;

/**
 * Executes a {@link RecoveryPlan}: writes the most up-to-date data directory to a backup file, restores that file into
 * a new directory, and finally swaps the two directories. The original is unchanged until the swap, and is never
 * deleted.
 */
public final class Recovery {
    private final RecoveryPlan plan;
    private final DirectorySwap swap;
    private final String version;
    private final Instant now;

    /**
     * Creates a recovery. The plan's directories must stay locked while the recovery is in use.
     *
     * @param version the Quorumgate version to record in the backup file
     */
    public Recovery(RecoveryPlan plan, String version, Instant now) throws IOException {
        this.plan = plan;
        this.swap = new DirectorySwap(plan.bestDirectory().directory(), now);
        this.version = version;
        this.now = now;
    }

    /** Creates the restorer for the new data directory, and thereby determines the new cluster's members. */
    public interface RestorerFactory {
        BackupRestorer create(Path backupFile, Path storage) throws IOException;
    }

    /**
     * The result of a completed recovery.
     *
     * @param backupFile the backup file, from which further members can be restored
     * @param archivePath the new location of the unchanged original directory
     */
    public record Result(Path backupFile, Path archivePath, BackupRestorer restorer) {}

    /** Returns the directory that will be replaced. */
    public Path directory() {
        return swap.directory();
    }

    /** Returns the path of the backup file that will be created. */
    public Path backupFile() {
        return swap.pathWithSuffix(".recovered.qgb");
    }

    /** Returns the path to which the old directory will be moved. */
    public Path archivePath() {
        return swap.archivePath();
    }

    /**
     * Checks that the directory has data to recover, and has not already been recovered.
     *
     * @throws RefusedForSafetyException if either check fails
     */
    public void requireRecoverable() throws IOException {
        if (plan.lastEntry().equals(LogPosition.START)) {
            throw new RefusedForSafetyException("'" + directory() + "' has no data for a new cluster: "
                    + String.join("; ", plan.bestDirectory().problems()));
        }
        if (plan.bestDirectory()
                .faults()
                .isEmpty()) { // a fault can recur if a client retries its request after a recovery
            swap.requireNoEarlierRecovery();
        }
    }

    /**
     * Replaces the data directory with the recovered directory of a new cluster.
     *
     * @throws RefusedForSafetyException if the recovery is not possible, in which case nothing has changed
     */
    public Result apply(RestorerFactory restorerFactory) throws IOException {
        requireRecoverable();
        BackupRestorer restorer;
        try {
            writeBackup();
            restorer = restorerFactory.create(backupFile(), directory());
            WorkingCopy.deleteRecursively(swap.stagingPath()); // left by a killed process
            restorer.createDataDirectory(swap.stagingPath());
            DirectoryOwner.of(directory()).chownRecursively(swap.stagingPath());
            swap.run();
        } catch (IOException | RuntimeException | Error e) {
            WorkingCopy.deleteRecursively(swap.stagingPath());
            Files.deleteIfExists(backupFile());
            throw e;
        }
        swap.sync();
        return new Result(backupFile(), archivePath(), restorer);
    }

    private void writeBackup() throws IOException {
        DirectorySummary best = plan.bestDirectory();
        String clusterId = best.identity().clusterId();
        OfflineRaftStorage raft = OfflineRaftStorage.of(directory(), clusterId);
        Path checkpoint = directory().resolve("recovering");
        Path partialFile = swap.pathWithSuffix(".recovered.qgb.part");
        WorkingCopy.deleteRecursively(checkpoint);
        LogReplay replay = plan.bestDirectory().faults().isEmpty()
                ? LogReplay.of(raft, clusterId)
                : LogReplay.replayWithReloadCheck(raft, clusterId);
        try (FileOutputStream out = new FileOutputStream(partialFile.toFile())) {
            requireMatchesPlan(replay);
            replay.writeCheckpoint(checkpoint);
            try (ReadOnlyStore store = ReadOnlyStore.open(checkpoint, directory())) {
                BufferedOutputStream buffered = new BufferedOutputStream(out);
                BackupWriter writer = new BackupWriter(buffered, buildManifest(replay, store.readMetadata()));
                for (RecordCursor records = store.records(); records.next(); ) {
                    writer.addRecord(records.key(), records.value());
                }
                writer.finish();
            }
            out.getFD().sync();
            Files.move(partialFile, backupFile(), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            WorkingCopy.deleteRecursively(checkpoint);
            Files.deleteIfExists(partialFile);
        }
    }

    private void requireMatchesPlan(LogReplay replay) throws IOException {
        if (!replay.lastEntry().equals(plan.lastEntry())
                || !DirectorySummary.Contents.of(replay.state())
                        .equals(plan.bestDirectory().contents())) {
            throw new IOException("'" + directory() + "' has changed since the plan was made; plan again");
        }
    }

    private BackupManifest buildManifest(LogReplay replay, ReadOnlyStore.Metadata storeInfo) {
        StateView.Position position = replay.state().position();
        return new BackupManifest(
                storeInfo.clusterId(),
                plan.bestDirectory().identity().node(),
                new BackupManifest.Position(
                        replay.lastEntry().term(),
                        replay.lastEntry().index(),
                        position.sequence(),
                        position.timeNanos(),
                        position.stateHash()),
                replay.state().byKey().size(),
                replay.state().seriesCount(),
                now,
                version,
                storeInfo.formatVersion(),
                plan.configuration().allMembers().stream().map(Member::toString).toList());
    }
}
