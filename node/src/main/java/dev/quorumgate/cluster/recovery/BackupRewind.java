package dev.quorumgate.cluster.recovery;

import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.RecordCursor;
import dev.quorumgate.storage.rocks.RewoundRecords;
import dev.quorumgate.storage.rocks.StoreLoader;
import dev.quorumgate.storage.rocks.TimeRewind;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Copies a backup, and rewinds the timestamps that lie in the future. The copy is an ordinary backup, so every restore
 * method accepts it.
 */
public final class BackupRewind {
    private final Path file;
    private final BackupManifest manifest;
    private final Instant limit;
    private final TimeRewind rewind;

    /**
     * Verifies a backup, and prepares to cap its timestamps at the backup's creation time or {@code now}, whichever is
     * earlier.
     */
    public BackupRewind(Path file, Instant now) throws IOException {
        BackupFile.VerifiedBackup backup = BackupFile.loadAndVerify(file);
        this.file = file;
        this.manifest = backup.metadata().manifest();
        this.limit = manifest.takenAt().isBefore(now) ? manifest.takenAt() : now;
        this.rewind = new TimeRewind(
                manifest.position().timeNanos(), ChronoUnit.NANOS.between(Instant.EPOCH, limit), backup.expiry());
    }

    /** Returns how far the backup's cluster time lies in the future, or zero if there is nothing to rewind. */
    public Duration clusterTimeAhead() {
        return Duration.ofNanos(Math.max(0, rewind.clusterTimeNanos() - rewind.actualTimeNanos()));
    }

    /**
     * Writes the rewound backup. Reads the source file twice, because the state hash precedes the records from which it
     * is computed.
     */
    public void writeTo(OutputStream out) throws IOException {
        StateView.Position position;
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            position = StoreLoader.recomputeStateHash(
                    "the store in '" + file + "'", manifest.clusterId(), rewindRecords(reader, 0));
        }
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            BackupWriter writer =
                    new BackupWriter(out, manifest.withRewoundTime(position.timeNanos(), position.stateHash(), limit));
            for (RecordCursor records = rewindRecords(reader, position.stateHash()); records.next(); ) {
                writer.addRecord(records.key(), records.value());
            }
            writer.finish();
        }
    }

    private RecordCursor rewindRecords(BackupReader reader, long stateHash) {
        return new RewoundRecords(new BackupFile.Cursor(reader), rewind, stateHash);
    }
}
