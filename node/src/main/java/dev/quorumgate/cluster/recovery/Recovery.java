package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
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
    private final DirectorySwap exchange;
    private final String version;
    private final Instant now;

    /**
     * Creates a recovery. The plan's directories must stay locked while the recovery is in use.
     *
     * @param version the Quorumgate version to record in the backup file
     */
    public Recovery(RecoveryPlan plan, String version, Instant now) throws IOException {
        this.plan = plan;
        this.exchange = new DirectorySwap(plan.best().directory(), now);
        this.version = version;
        this.now = now;
    }

    /** Creates the restorer for the new data directory, and thereby determines the new cluster's members. */
    public interface Restoring {
        BackupRestorer of(Path file, Path storage) throws IOException;
    }

    /**
     * The result of a completed recovery.
     *
     * @param file the backup file, from which further members can be restored
     * @param copy the new location of the unchanged original directory
     */
    public record Done(Path file, Path copy, BackupRestorer restore) {}

    /** Returns the directory that will be replaced. */
    public Path directory() {
        return exchange.directory();
    }

    /** Returns the path of the backup file that will be created. */
    public Path file() {
        return exchange.beside(".recovered.qgb");
    }

    /** Returns the path to which the old directory will be moved. */
    public Path copy() {
        return exchange.copy();
    }

    /**
     * Checks that the directory has data to recover, and has not already been recovered.
     *
     * @throws RefusedForSafetyException if either check fails
     */
    public void requirePossible() throws IOException {
        if (plan.last().equals(LogPosition.START)) {
            throw new RefusedForSafetyException("'" + directory() + "' has no data for a new cluster: "
                    + String.join("; ", plan.best().damage()));
        }
        if (plan.best().faults().isEmpty()) { // a fault can recur if a client retries its request after a recovery
            exchange.requireFirst();
        }
    }

    /**
     * Replaces the data directory with the recovered directory of a new cluster.
     *
     * @throws RefusedForSafetyException if the recovery is not possible, in which case nothing has changed
     */
    public Done apply(Restoring restoring) throws IOException {
        requirePossible();
        BackupRestorer restore;
        try {
            writeBackup();
            restore = restoring.of(file(), directory());
            WorkingCopy.delete(exchange.prepared()); // left by a killed process
            restore.makeIn(exchange.prepared());
            DirectoryOwner.of(directory()).take(exchange.prepared());
            exchange.run();
        } catch (IOException | RuntimeException | Error e) {
            WorkingCopy.delete(exchange.prepared());
            Files.deleteIfExists(file());
            throw e;
        }
        exchange.sync();
        return new Done(file(), copy(), restore);
    }

    private void writeBackup() throws IOException {
        DirectorySummary best = plan.best();
        String clusterId = best.identity().clusterId();
        OfflineRaftStorage raft = OfflineRaftStorage.in(directory(), clusterId);
        Path checkpoint = directory().resolve("recovering");
        Path unfinished = exchange.beside(".recovered.qgb.part");
        WorkingCopy.delete(checkpoint);
        LogReplay replay =
                plan.best().faults().isEmpty() ? LogReplay.of(raft, clusterId) : LogReplay.storable(raft, clusterId);
        try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
            requireAsPlanned(replay);
            replay.checkpoint(checkpoint);
            try (ReadOnlyStore store = ReadOnlyStore.open(checkpoint, directory())) {
                BufferedOutputStream buffered = new BufferedOutputStream(out);
                BackupWriter writer = new BackupWriter(buffered, manifest(replay, store.about()));
                while (store.next()) {
                    writer.record(store.key(), store.value());
                }
                writer.finish();
            }
            out.getFD().sync();
            Files.move(unfinished, file(), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            WorkingCopy.delete(checkpoint);
            Files.deleteIfExists(unfinished);
        }
    }

    private void requireAsPlanned(LogReplay replay) throws IOException {
        if (!replay.last().equals(plan.last())
                || !DirectorySummary.Contents.of(replay.groups())
                        .equals(plan.best().contents())) {
            throw new IOException("'" + directory() + "' has changed since the plan was made; plan again");
        }
    }

    private BackupManifest manifest(LogReplay replay, ReadOnlyStore.About about) {
        StateView.Position position = replay.groups().position();
        return new BackupManifest(
                about.clusterId(),
                plan.best().identity().node(),
                new BackupManifest.Position(
                        replay.last().term(),
                        replay.last().index(),
                        position.sequence(),
                        position.timeNanos(),
                        position.stateHash()),
                replay.groups().byKey().size(),
                replay.groups().seriesCount(),
                now,
                version,
                about.formatVersion(),
                plan.configuration().all().stream().map(Member::toString).toList());
    }
}
